/** What the daemon and the setup commands need to know about a Xen host. */
package dev.liveset.daemon.xen;
