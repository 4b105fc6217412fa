/**
 * The server-side assignors: {@code uniform} and {@code range} of consumer groups, {@code sticky}
 * of Streams groups.
 *
 * <p>Threading: stateless.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.group.assignor;
