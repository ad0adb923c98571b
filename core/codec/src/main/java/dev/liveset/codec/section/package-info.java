/** The hot path: the global section and the host sections, which every host reads in every cycle. */
package dev.liveset.codec.section;
