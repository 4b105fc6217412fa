/**
 * The questions and answers between the nodes during a restore from the trash.
 *
 * <p>Threading: immutable values.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.restore;
