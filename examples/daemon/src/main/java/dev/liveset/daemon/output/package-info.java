/** What a running host prints on standard output. */
package dev.liveset.daemon.output;
