/** The Micrometer binder, {@link dev.liveset.micrometer.LivesetMetrics}. */
package dev.liveset.micrometer;
