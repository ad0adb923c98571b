/** A node agent that tells Kubernetes which nodes are provably off. Begin with {@code NodeAgent}. */
@NullMarked
package org.example.kubernetes;

import org.jspecify.annotations.NullMarked;
