/** Renders the library's view and journal for an operator: status, history and alerts. */
package dev.liveset.daemon.status;
