package dev.liveset.runtime.disk;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A machine without threads, whose time and background tasks a test advances. */
public final class InlineMachine implements DiskMachine {
    final List<BooleanSupplier> tasks = new ArrayList<>();

    /** The calls that hang, and the closes behind them. */
    final List<Runnable> hanging = new ArrayList<>();

    long nowNanos;
    int mounts;
    boolean hangs;

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public void repeat(String name, long pauseMillis, BooleanSupplier task) {
        tasks.add(task);
    }

    @Override
    public DiskThread diskThread(String name) {
        return new DiskThread() {
            private BooleanSupplier isIdle = () -> true;

            @Override
            public void run(Runnable call, BooleanSupplier hasReturned, long deadlineNanos) {
                isIdle = hasReturned;
                runOrHang(call, hangs);
            }

            @Override
            public void end(Runnable last) {
                runOrHang(last, !isIdle.getAsBoolean());
            }
        };
    }

    private void runOrHang(Runnable call, boolean mustWait) {
        if (mustWait) {
            hanging.add(call);
        } else {
            call.run();
        }
    }

    @Override
    public Object mounts() {
        return mounts;
    }
}
