/** The text that clients and members exchange, and the local socket that carries it. */
package dev.liveset.member.control;
