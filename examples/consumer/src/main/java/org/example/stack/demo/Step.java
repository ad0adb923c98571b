package org.example.stack.demo;

/** What a host of the demo reports to the process that has started it. */
enum Step {
    JOINED("joined the pool"),
    VM_STARTED("started VM db1 as process %s"),
    PROTECTED("db1 is protected; the master is %s"),
    FENCED("reports FENCED: %s"),
    FAILED("failed: %s");

    final String format;

    Step(String format) {
        this.format = format;
    }

    void report(Object detail) {
        System.out.println(this + " " + detail);
    }
}
