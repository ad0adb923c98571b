/**
 * What every adapter of a port has to keep, as JUnit tests to inherit: {@code HypervisorContract},
 * {@code StatefileVdiContract}, {@code HeartbeatChannelContract} and {@code WatchdogContract}. They are in a jar of their
 * own: the artifact {@code liveset-core} of type {@code test-jar} with the classifier {@code contract}.
 */
package dev.liveset.contract;
