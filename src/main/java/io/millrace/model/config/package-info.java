/**
 * The settings of topics and brokers: name, type, default, range and one line of documentation
 * each.
 *
 * <p>Threading: immutable values.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.config;
