/**
 * Subscriptions, which choose what a stream reads, and their membership and commits in consumer
 * groups.
 *
 * <p>Threading: the event loop of the session; all loops share {@code MemberClaims}.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.session.group;
