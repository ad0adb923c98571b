/** Utilities for threads that do not keep the JVM alive. They know nothing about a pool. */
package dev.liveset.runtime.threads;
