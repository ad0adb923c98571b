package dev.liveset.recovery.table;

import java.util.List;

/** Builds a manifest for a test. By default it is the first of an unarmed host without VMs. */
public final class ManifestBuilder {
    private final int host;
    private long incarnation;
    private long sequence = 1;
    private long bootIdHigh;
    private long bootIdLow;
    private boolean armed;
    private int watchdogTimeoutMillis;
    private long memoryMib = 4096;
    private List<Claim> claims = List.of();
    private boolean mayClaim;
    private boolean followed;
    private boolean knowsAttributes;

    private ManifestBuilder(int host) {
        this.host = host;
    }

    public static ManifestBuilder ofHost(int host) {
        return new ManifestBuilder(host);
    }

    public ManifestBuilder incarnation(long incarnation) {
        this.incarnation = incarnation;
        return this;
    }

    public ManifestBuilder sequence(long sequence) {
        this.sequence = sequence;
        return this;
    }

    public ManifestBuilder bootIdHigh(long bootIdHigh) {
        this.bootIdHigh = bootIdHigh;
        return this;
    }

    public ManifestBuilder bootIdLow(long bootIdLow) {
        this.bootIdLow = bootIdLow;
        return this;
    }

    public ManifestBuilder armed(boolean armed) {
        this.armed = armed;
        return this;
    }

    public ManifestBuilder watchdogTimeoutMillis(int watchdogTimeoutMillis) {
        this.watchdogTimeoutMillis = watchdogTimeoutMillis;
        return this;
    }

    public ManifestBuilder memoryMib(long memoryMib) {
        this.memoryMib = memoryMib;
        return this;
    }

    public ManifestBuilder claims(List<Claim> claims) {
        this.claims = claims;
        return this;
    }

    public ManifestBuilder mayClaim(boolean mayClaim) {
        this.mayClaim = mayClaim;
        return this;
    }

    public ManifestBuilder followed(boolean followed) {
        this.followed = followed;
        return this;
    }

    public ManifestBuilder knowsAttributes(boolean knowsAttributes) {
        this.knowsAttributes = knowsAttributes;
        return this;
    }

    public Manifest build() {
        return new Manifest(
                host,
                incarnation,
                sequence,
                bootIdHigh,
                bootIdLow,
                armed,
                watchdogTimeoutMillis,
                0,
                memoryMib,
                claims,
                List.of(),
                0,
                mayClaim,
                false,
                List.of(),
                0,
                followed,
                knowsAttributes,
                Manifest.Fitness.FIT);
    }
}
