/**
 * Limits on rates, retries, concurrent work and memory.
 *
 * <p>Threading: as each class says.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.limit;
