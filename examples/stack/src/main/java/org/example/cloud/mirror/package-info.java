/**
 * A management server for a pool that runs the VMs itself. It reaches the hosts over HTTPS with client certificates, and
 * needs only {@code liveset-member} and the JDK. Begin with {@link org.example.cloud.mirror.MirrorServer}.
 */
package org.example.cloud.mirror;
