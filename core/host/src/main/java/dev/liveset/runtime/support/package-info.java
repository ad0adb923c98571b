/** What the other packages of the runtime share, such as the event queue and a log that never blocks its caller. */
package dev.liveset.runtime.support;
