/** How people write the values of settings. */
package dev.liveset.spelling;
