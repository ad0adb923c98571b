/** What each host writes to the statefile, and what one read of it returns. */
package dev.liveset.statefile.sections;
