/**
 * Runs one agent after another for the life of a member. {@code Supervisor} starts and replaces them,
 * {@code ProcedureRunner} executes the steps of a procedure, and {@code PendingCommands} carries commands from one agent
 * to the next.
 */
package dev.liveset.member.supervisor;
