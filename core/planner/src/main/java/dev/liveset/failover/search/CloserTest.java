package dev.liveset.failover.search;

/**
 * Calculates the sums of lemma 3 for a size s and a fraction t of s: the weight displaced by the loss of each host, and
 * the weight that a survivor holds.
 */
final class CloserTest {

    /** The test tries a quarter, a half and three quarters of the size. Finer fractions prove no more in practice. */
    static final int PARTS = 4;

    private final LossModel model;
    private final long gcd;
    private final LastLoss losses;
    private final long[] memory;
    private final SizeCursor ofSize;
    private final SizeCursor[] ofPart = new SizeCursor[PARTS];

    /** Writes its sums to {@code losses}. {@code gcd} must divide all sizes of the model. */
    CloserTest(LossModel model, long gcd, LastLoss losses) {
        this.model = model;
        this.gcd = gcd;
        this.losses = losses;
        memory = new long[model.hosts.length];
        for (int i = 0; i < model.size.length; i++) {
            if (model.home[i] >= 0) {
                memory[model.home[i]] += model.size[i];
            }
        }
        ofSize = new SizeCursor(model);
        for (int part = 1; part < PARTS; part++) {
            ofPart[part] = new SizeCursor(model);
        }
    }

    /** Resets to the largest size. Between resets, sizes must not increase. */
    void restart() {
        ofSize.restart();
        for (int part = 1; part < PARTS; part++) {
            ofPart[part].restart();
        }
    }

    /** Sets the keys and discounts for size {@code s} and the given fraction of it. Returns the threshold. */
    long set(long s, int part) {
        long t = s * part / PARTS;
        ofSize.moveTo(s);
        ofPart[part].moveTo(t);
        SizeCursor ofCloser = ofPart[part];
        long threshold = s;
        for (int h = 0; h < memory.length; h++) {
            long load = load(s, t, model.room[h]);
            long small = ofCloser.memory(h) - ofSize.memory(h) - t * (ofCloser.count(h) - ofSize.count(h));
            losses.key[h] = memory[h] + small + (s - t) * ofSize.count(h) + load;
            losses.discount[h] = memory[h] - ofSize.memory(h) + small;
            threshold += load;
        }
        return threshold;
    }

    /** The minimum weight that a survivor with this much room holds once it is closed to size s. */
    long load(long s, long t, long room) {
        return room < s ? 0 : SimultaneousProof.roundUp(room + 1, gcd) - t;
    }
}
