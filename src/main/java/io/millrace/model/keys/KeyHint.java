package io.millrace.model.keys;

/**
 * A reader's statement that it drops the records of all other keys. A partition with a key history
 * index may then leave those out. Any other answers as if there were no hint.
 *
 * @param endOffset one more than the last offset that is wanted
 * @param isBackward whether the records right before the end offset are wanted; the offset of the
 *     read is then only for a partition that ignores the hint
 * @param maxRecords the number of records after which the read may end
 */
public record KeyHint(KeyRanges keys, long endOffset, boolean isBackward, long maxRecords) {}
