package io.millrace.stories;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The expectations of an application that keeps a table. Its rows end equal to the topic's, it gets
 * no record twice between two resets, and none that was outdated when it first asked.
 */
final class TableOracle extends Oracle {
  private final Map<String, String> rows = new TreeMap<>();
  private final Map<Log, Integer> lastOffsets = new HashMap<>();
  private int writtenCount;

  /** The number of records that were written before the application asked for this table. */
  private int earlierCount = -1;

  @Override
  void onCreated(Log log) {
    // Its rows are compared with those of the present topic.
  }

  @Override
  void onWriting(Log log, Written record) {
    super.onWriting(log, record);
    writtenCount = record.number() + 1;
  }

  @Override
  void onSubscribing(List<String> names, boolean isPattern) {
    earlierCount = earlierCount < 0 ? writtenCount : earlierCount;
  }

  @Override
  public synchronized void onReset() {
    note("    reset");
    rows.clear();
    lastOffsets.clear();
    notifyAll();
  }

  @Override
  void judge(Log log, int offset, boolean isRemoval) {
    Written record = log.records.get(offset);
    require(offset > lastOffsets.getOrDefault(log, -1), "this record is a repeat");
    require(
        log.records.stream()
            .skip(offset + 1L)
            .noneMatch(later -> later.key().equals(record.key()) && later.number() < earlierCount),
        "this record was outdated before the table began");
    require(
        !isRemoval || record.value() == null || !condition.matches(record),
        "this row should not be removed");
    lastOffsets.put(log, offset);
    rows.compute(record.key(), (key, before) -> isRemoval ? null : record.value());
  }

  @Override
  void takeBack(Log log, int offset) {
    lastOffsets.computeIfPresent(log, (same, last) -> Math.min(last, offset - 1));
  }

  @Override
  void judgeGap(Log log, long fromOffset, long toOffset) {
    require(false, "a table is reset, and gets no gap");
  }

  @Override
  String missing() {
    Map<String, String> expected = new TreeMap<>();
    for (Log log : logs()) {
      for (Written record : log.records) {
        expected.compute(
            record.key(), (key, before) -> condition.matches(record) ? record.value() : null);
      }
    }
    return expected.equals(rows) ? null : "the rows " + expected + ", and has " + rows;
  }
}
