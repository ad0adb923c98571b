/** Examines shared storage before a pool relies on it: {@link HostStorage} reads its set-up, and {@link StorageCheck} tries it. */
@NullMarked
package dev.liveset.io.storage;

import org.jspecify.annotations.NullMarked;
