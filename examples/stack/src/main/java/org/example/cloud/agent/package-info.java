/** Runs on every host, as a client of the Liveset daemon. */
package org.example.cloud.agent;
