/**
 * The reports that nodes make on themselves, each a record with its name and its JSON. Nodes of
 * different releases exchange them: add members, and never change one.
 *
 * <p>Threading: immutable values.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.bus.report;
