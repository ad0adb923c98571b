/** File handling that Liveset's modules share. It is not exported to applications. */
package dev.liveset.runtime.files;
