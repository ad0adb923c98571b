/** Both ends of a client's connection to a host, and the text that they exchange. Start with {@code PoolServer}. */
package dev.liveset.member.client;
