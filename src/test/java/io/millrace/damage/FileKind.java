package io.millrace.damage;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/**
 * Every kind of file and folder in a data directory. The sweep fails on a file of no kind, and on a
 * kind that its sample lacks.
 */
enum FileKind {
  DATA_DIRECTORY("", Position.ANY, Where.CLUSTER),
  LOCK("\\.lock"),
  IDENTITY("meta\\.properties"),
  MANIFEST("manifest"),
  RUNNING("running"),
  CHECKPOINTS("checkpoints"),
  CLUSTER_PROPERTIES("cluster\\.properties", Position.ANY, Where.CLUSTER),
  NODE_ADDRESSES("nodes\\.properties", Position.ANY, Where.CLUSTER),
  SCRUB_POSITION("scrub-position"),
  ADMIN_HASH("admin\\.hash"),
  ADMIN_PROPERTIES("admin\\.properties"),
  DISK_PROBE("disk-probe"),
  RESERVE("reserve"),
  WRITE_JOURNAL("write-journal\\.[01]"),
  WRITE_JOURNAL_STATE("write-journal\\.state"),
  REPLAY_LIMIT("replay-limit"),
  STRAY_FOLDER("stray/"),
  STRAY_CHECKPOINT("stray/[^/]+/checkpoints"),
  STRAY_PARTITION("stray/[^/]+/(@.*)?"),
  REMOVAL_JOURNAL("journal/.*"),
  TRASH_FOLDER("trash/"),
  TRASH_DELAYS("trash/delays"),
  TRASH_NOTE("trash/[^/]+/removal"),
  TRASH_ENTRY("trash/[^/]+/(checkpoints|@.*)?"),
  METADATA_FOLDER("metadata/"),
  OLDER_METADATA_LOG("metadata/\\d+\\.log", Position.FIRST, Where.SINGLE_NODE),
  NEWEST_METADATA_LOG("metadata/\\d+\\.log", Position.LAST, Where.SINGLE_NODE),
  OLDER_METADATA_SNAPSHOT("metadata/\\d+\\.snapshot", Position.FIRST, Where.SINGLE_NODE),
  NEWEST_METADATA_SNAPSHOT("metadata/\\d+\\.snapshot", Position.LAST, Where.SINGLE_NODE),
  RAFT_JOURNAL("metadata/\\d+\\.raft", Position.ANY, Where.CLUSTER),
  PARTITION_FOLDER("@"),
  PARTITION_META("@partition\\.meta"),
  LEADER_EPOCHS("@leader-epoch"),
  ABORTED_TABLE("@aborted"),
  COMPACTION_CHECKPOINT("@compaction"),
  ERASURE_CHECKPOINT("@erasures"),
  FIRST_SEGMENT("@\\d+\\.log", Position.FIRST, Where.BOTH),
  MIDDLE_SEGMENT("@\\d+\\.log", Position.MIDDLE, Where.BOTH),
  LAST_SEGMENT("@\\d+\\.log", Position.LAST, Where.BOTH),
  OFFSET_INDEX("@\\d+\\.index"),
  TIME_INDEX("@\\d+\\.timeindex"),
  ABORTED_INDEX("@\\d+\\.txnindex"),
  PRODUCER_SNAPSHOT("@\\d+\\.producers");

  /** A place among the files of one folder that have the same pattern. */
  private enum Position {
    ANY,
    FIRST,
    MIDDLE,
    LAST
  }

  private enum Where {
    SINGLE_NODE,
    CLUSTER,
    BOTH
  }

  private final String pattern;
  private final Position position;
  private final Where where;

  FileKind(String pattern) {
    this(pattern, Position.ANY, Where.BOTH);
  }

  /**
   * @param pattern of the relative path, with {@code @} for a partition's folder
   */
  FileKind(String pattern, Position position, Where where) {
    this.pattern = pattern.replace("@", "[^/]+-\\d+/");
    this.position = position;
    this.where = where;
  }

  static boolean isListed(String name) {
    return Arrays.stream(values()).anyMatch(kind -> name.matches(kind.pattern));
  }

  boolean isIn(boolean cluster) {
    return where == Where.BOTH || (where == Where.CLUSTER) == cluster;
  }

  /** The entries of this kind; the data directory itself has the empty name. */
  List<String> in(DirectoryCopy copy) {
    if (this == DATA_DIRECTORY) {
      return List.of("");
    }
    return copy.entries().keySet().stream()
        .filter(name -> name.matches(pattern))
        .collect(groupingBy(FileKind::folderOf, TreeMap::new, toList()))
        .values()
        .stream()
        .flatMap(siblings -> select(siblings).stream())
        .toList();
  }

  private List<String> select(List<String> siblings) {
    int last = siblings.size() - 1;
    return switch (position) {
      case ANY -> siblings;
      case FIRST -> siblings.subList(0, Math.min(1, last));
      case MIDDLE -> siblings.subList(Math.min(1, last), last);
      case LAST -> siblings.subList(last, last + 1);
    };
  }

  /** The folder of a file with its slash, or the folder itself. */
  static String folderOf(String name) {
    return name.substring(0, name.lastIndexOf('/') + 1);
  }
}
