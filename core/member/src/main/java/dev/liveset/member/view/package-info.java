/** Takes the views of a pool, finds its problems, and renders its metrics. Start with {@code Views}. */
package dev.liveset.member.view;
