/**
 * A model of XenServer's xhad, for simulated pools that mix it with Liveset hosts. It is an independent implementation
 * of xhad's rules as PROTOCOL.md states them, including its fixed times, whole seconds and missing checks. It has its
 * own byte layouts and shares no rule with Liveset. Each class covers one concern: heartbeats, the statefile, startup,
 * joining, fault handling or the lock. It must never be run as a real host.
 */
package dev.liveset.sim.xhad;
