/**
 * Executes commands in the running host. {@link dev.liveset.daemon.commands.ControlHandler} dispatches the requests of
 * the control socket and the page.
 */
package dev.liveset.daemon.commands;
