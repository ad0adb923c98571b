/** Reads {@code xhad.conf}, the configuration file of XenServer's HA daemon. */
package dev.liveset.tools.xhad;
