/**
 * The member's state machine, {@code MemberLifecycle}, and each {@code Procedure} that takes a host out of the pool or
 * back in. The package is pure: a procedure is given a {@code Situation}, and returns the next {@code Step}.
 */
package dev.liveset.member.lifecycle;
