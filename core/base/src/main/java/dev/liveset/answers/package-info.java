/** The sentences of a command's result that carry a meaning for programs, because a result has room only for text. */
package dev.liveset.answers;
