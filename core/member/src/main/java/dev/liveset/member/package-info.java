/**
 * The entry point for applications. A {@link dev.liveset.member.Member} keeps one host in its pool for the life of the
 * process, and a {@link dev.liveset.member.PoolClient} talks to a host in another process. Both are a
 * {@link dev.liveset.member.Pool}, which has the {@linkplain dev.liveset.member.PoolView view}, the
 * {@linkplain dev.liveset.member.PoolOperations operations} and the {@linkplain dev.liveset.member.Journal journal}. See
 * <a href="{@docRoot}/manual/EMBEDDING.html">EMBEDDING</a>.
 */
package dev.liveset.member;
