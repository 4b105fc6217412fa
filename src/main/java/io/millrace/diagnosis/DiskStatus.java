package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.bytes;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.system.ShellCommand;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a node's data directory.
 *
 * @param path of the directory, absolute
 * @param totalBytes the size of its file system; 0 if unknown
 * @param usableBytes what can still be written
 * @param topicBytes the size of the logs in it, by topic
 * @param offline the replicas whose log cannot be opened or whose disk failed, each with the reason
 */
public record DiskStatus(
    String path,
    long totalBytes,
    long usableBytes,
    Map<TopicName, Long> topicBytes,
    Map<TopicPartition, String> offline) {
  private static final int NEARLY_FULL_PERCENT = 90;

  /** Free space that suffices on a disk of any size, unless the records are larger. */
  private static final long AMPLE_FREE_BYTES = 5L << 30;

  /** The replicas of which the evidence tells. */
  private static final int MAX_SHOWN = 5;

  public DiskStatus {
    offline = Map.copyOf(offline);
  }

  /** What is wrong with the disk: failed, or nearly full. */
  public List<Problem> problems(NodeId node) {
    List<Problem> problems = new ArrayList<>();
    if (!offline.isEmpty()) {
      problems.add(offline(node));
    }
    long usedPercent = totalBytes <= 0 ? 0 : 100 - 100 * usableBytes / totalBytes;
    if (usedPercent >= NEARLY_FULL_PERCENT
        && usableBytes < Math.max(AMPLE_FREE_BYTES, recordBytes())) {
      problems.add(full(node, usedPercent));
    }
    return problems;
  }

  private long recordBytes() {
    return topicBytes.values().stream().mapToLong(Long::longValue).sum();
  }

  private Problem offline(NodeId node) {
    SortedMap<String, String> reasons = new TreeMap<>();
    offline.forEach((each, reason) -> reasons.put(each.topic() + " " + each.partition(), reason));
    String first = reasons.firstKey();
    List<Evidence> evidence = new ArrayList<>();
    Set<String> subjects = new LinkedHashSet<>(List.of("node " + node));
    reasons.forEach(
        (partition, reason) -> {
          if (evidence.size() < MAX_SHOWN) {
            evidence.add(new Evidence(partition, reason));
          }
          subjects.add("partition " + partition);
        });
    offline.keySet().forEach(each -> subjects.add("topic " + each.topic()));
    return new Problem(
        Kind.DISK_FAILED,
        List.copyOf(subjects),
        Problem.SINCE_SEEN,
        offline.size() == 1
            ? "Node %s cannot use its replica of partition %s.".formatted(node, first)
            : "Node %s cannot use its replicas of %s partitions.".formatted(node, offline.size()),
        "Their log cannot be opened, or a write failed: %s.".formatted(reasons.get(first)),
        evidence,
        "If the cause above is not an fsync, and the node is out of disk space or file descriptors,"
            + " free some: the replica recovers automatically. Otherwise repair the disk or fix that"
            + " cause, then restart the node, which continues with the data it has. If its file"
            + " system has become read-only, reboot instead. Do not delete anything, because this"
            + " may be the last copy. 'millrace log export' prints the readable records of a"
            + " partition's directory.",
        "millrace cluster nodes",
        List.of(Resource.CLUSTER));
  }

  private Problem full(NodeId node, long usedPercent) {
    long recordBytes = recordBytes();
    List<Map.Entry<TopicName, Long>> largest =
        topicBytes.entrySet().stream()
            .filter(each -> !each.getKey().isInternal() && each.getValue() > 0)
            .sorted(Map.Entry.<TopicName, Long>comparingByValue().reversed())
            .limit(MAX_SHOWN)
            .toList();
    long otherBytes = Math.max(0, totalBytes - usableBytes - recordBytes);
    List<Evidence> evidence = new ArrayList<>();
    evidence.add(new Evidence("free", bytes(usableBytes) + " of " + bytes(totalBytes)));
    evidence.add(new Evidence("records", bytes(recordBytes)));
    evidence.add(new Evidence("other files", bytes(otherBytes)));
    largest.forEach(
        each -> evidence.add(new Evidence("topic " + each.getKey(), bytes(each.getValue()))));
    return new Problem(
        Kind.DISK_FULL,
        List.of("node " + node),
        Problem.SINCE_SEEN,
        usableBytes == 0
            ? "The disk of node %s is full, so it rejects writes.".formatted(node)
            : "The disk of node %s is %s %% full.".formatted(node, usedPercent),
        otherBytes > recordBytes
            ? ("Most of the used space, %s, belongs to other programs or to offline or stray"
                    + " replicas.")
                .formatted(bytes(otherBytes))
            : "Its topics hold %s of records.".formatted(bytes(recordBytes)),
        evidence,
        "Enlarge the disk, or delete records. Writes resume within seconds. A lower retention.ms or retention.bytes frees only whole segments"
            + " (segment.bytes, 1 GiB by default), and retention.bytes never frees a partition's newest one."
            + " A message.id.window.ms that you have set keeps the segments of that time; an automatic window yields once the disk is 90 % full."
            + largest.stream()
                .findFirst()
                .map(
                    top ->
                        " Deleting topic %s, or all its records with 'millrace topic delete-records', frees %s."
                            .formatted(top.getKey(), bytes(top.getValue())))
                .orElse(""),
        otherBytes > recordBytes ? ShellCommand.of("df -h", path) : "millrace topic list",
        List.of(Resource.CLUSTER));
  }
}
