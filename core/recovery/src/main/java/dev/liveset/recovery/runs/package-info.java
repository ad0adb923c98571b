/** What a host tells its journal about the runs of its VMs. Applications never see it. */
package dev.liveset.recovery.runs;
