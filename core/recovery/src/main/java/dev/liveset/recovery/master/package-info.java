/**
 * The master's side of recovery, which decides where VMs run. Start at {@link MasterRole}. {@code AssignmentRule}
 * decides whether a VM may start, {@code RestartPlanner} chooses its host, and {@code TableEditor} executes commands.
 */
package dev.liveset.recovery.master;
