/** The rules for emptying a host. The master follows them, and a view applies them to say what it will do. */
package dev.liveset.recovery.drain;
