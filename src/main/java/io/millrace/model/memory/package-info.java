/**
 * The division of a node's memory into budgets.
 *
 * <p>Threading: any thread.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.memory;
