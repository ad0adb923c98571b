/** Opens XML from other programs without following its external references. */
package dev.liveset.tools.xml;
