/**
 * The log of one partition in segment files: appends, indexes, hot and cold reads, rolling, leader
 * epochs, producer state and recovery.
 *
 * <p>Threading: a log belongs to its partition's owner thread; tasks run on a pool; slices may be
 * released anywhere.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.log.segment;
