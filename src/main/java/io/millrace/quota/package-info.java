/**
 * The enforcement of client quotas: counts what clients use of a node, and says how long they must
 * pause. Pausing them is up to the endpoints.
 *
 * <p>Threading: as each class says.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.quota;
