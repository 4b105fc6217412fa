/**
 * The object store in a directory.
 *
 * <p>Threading: thread-safe; every call blocks.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.tier.directory;
