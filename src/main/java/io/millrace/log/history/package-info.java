/**
 * The key history index: files that say which batches of a log have a key. It is derived data, and
 * only lets reads skip batches.
 *
 * <p>Threading: one thread of the node writes and deletes the files; the read pool reads them.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.log.history;
