/**
 * The entry point for applications. A {@link dev.liveset.member.Member} keeps one host in its pool for the life of the
 * process. See <a href="{@docRoot}/manual/EMBEDDING.html">EMBEDDING</a>.
 *
 * <p>The classes form layers, which can be read in this order. They share one package because they use package-private
 * parts of its public types.
 *
 * <ol>
 *   <li>Values: {@code PoolView}, {@code Problem} and {@code JournalEvent}.
 *   <li>Their text, and the client: {@code ValueText}, {@code ViewText}, {@code Requests} and {@code PoolClient}.
 *   <li>Views and problems: {@code Placements}, {@code ProblemSearch} and {@code Views}.
 *   <li>The journal's recording: {@code StateChanges}, {@code ProblemChanges} and {@code JournalKeeper}.
 *   <li>Operations: {@code VmProcedures} and {@code MemberOperations}.
 *   <li>{@code Member}, which puts them together.
 * </ol>
 */
package dev.liveset.member;
