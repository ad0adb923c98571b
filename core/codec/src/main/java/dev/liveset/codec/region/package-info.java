/** The rest of the statefile: its header, and the slots that hold the pool table and the manifests. */
package dev.liveset.codec.region;
