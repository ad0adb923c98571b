package dev.liveset.heartbeat.messages;

/**
 * A message that the members exchange to agree on a replacement for a lost statefile; see
 * <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>.
 *
 * @param from the sender's host index
 * @param to the recipient's host index
 * @param proposal identifies one attempt by one proposer
 * @param edition the number of the edition that names the new disk
 * @param members the hosts that must all agree, as a host set
 * @param maxVms the number of VMs that the new disk was formatted for
 * @param text the name of the new disk or, in a refusal, the reason
 */
public record DiskMessage(
        Kind kind, int from, int to, long proposal, long edition, long members, int maxVms, String text) {
    /** The type of message. The ordinal is the number sent in the datagram. */
    public enum Kind {
        /** The proposer asks whether the member can use the new disk. */
        ASK,
        /** The member can use the new disk. It repeats this message while it waits for the decision. */
        READY,
        /** The member cannot use the new disk. */
        REFUSED,
        /** The member must stop using the old disk and copy its data to the new one. */
        LEAVE,
        /** The proposal is abandoned, and the member returns to the old disk. */
        CANCEL
    }

    /** Returns a reply to this message about the same proposal. */
    public DiskMessage reply(Kind answer, String reason) {
        return new DiskMessage(answer, to, from, proposal, edition, members, maxVms, reason);
    }
}
