/** {@code liveset pool-host}: a host without VMs that can join a pool of xhad hosts. */
package dev.liveset.tools.poolhost;
