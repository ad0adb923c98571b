/** The refusals and advice in a command's result that programs can recognize, with their reasons and fixed words. */
package dev.liveset.answers;
