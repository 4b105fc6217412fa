package io.millrace.stories;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The judge of a story with a reader. It knows what was written, what the application has asked
 * for, and what it has got.
 *
 * <p>Threading: any. Each access holds its lock; a story takes that by {@link #change}.
 */
abstract class Oracle extends Judge implements Application.Listener {
  final Map<String, List<Log>> topics = new LinkedHashMap<>();
  Condition condition = Condition.NONE;
  private int recordsGot;

  /** A partition was created, alone or with its topic. */
  abstract void onCreated(Log log);

  /** The application is about to subscribe to these topics, some of which may be missing. */
  abstract void onSubscribing(List<String> names, boolean isPattern);

  /** Judges a record that is as it was written. */
  abstract void judge(Log log, int offset, boolean isRemoval);

  /** The application has not handled its last record after all. */
  abstract void takeBack(Log log, int offset);

  abstract void judgeGap(Log log, long fromOffset, long toOffset);

  void onWriting(Log log, Written record) {
    log.records.add(record);
  }

  void onCondition(Condition next) {
    condition = next;
  }

  final List<Log> logs() {
    return topics.values().stream().flatMap(List::stream).toList();
  }

  private Log find(String topic, int partition) {
    List<Log> logs = topics.getOrDefault(topic, List.of());
    require(partition < logs.size(), "there is no partition " + topic + "/" + partition);
    return partition < logs.size() ? logs.get(partition) : new Log(topic, partition);
  }

  @Override
  public final synchronized void onRecord(
      String topic, int partition, int offset, String key, String value) {
    note("    got %s/%s@%s %s=%s".formatted(topic, partition, offset, key, value));
    Log log = find(topic, partition);
    Written written = offset < log.size() ? log.records.get(offset) : null;
    boolean isRemoval = value == null && key != null;
    boolean isAsWritten =
        written != null
            && Objects.equals(key, written.key())
            && (isRemoval || Objects.equals(value, written.value()));
    require(isAsWritten, "this record was written as " + written);
    if (isAsWritten) {
      require(isRemoval || condition.matches(written), "this record does not meet the condition");
      judge(log, offset, isRemoval);
    }
    recordsGot++;
    notifyAll();
  }

  @Override
  public final synchronized void onUnhandled(String topic, int partition, int offset) {
    note("    not handled: %s/%s@%s".formatted(topic, partition, offset));
    takeBack(find(topic, partition), offset);
  }

  @Override
  public final synchronized void onGap(
      String topic, int partition, long fromOffset, long toOffset, String cause) {
    note("    gap %s/%s@%s-%s %s".formatted(topic, partition, fromOffset, toOffset, cause));
    judgeGap(find(topic, partition), fromOffset, toOffset);
    notifyAll();
  }

  @Override
  public synchronized void onReset() {
    require(false, "only a table can be reset");
  }

  final synchronized int recordsGot() {
    return recordsGot;
  }
}
