/**
 * The values of links: which topics of another cluster are copied, and how far that has come.
 *
 * <p>Threading: immutable values.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.link;
