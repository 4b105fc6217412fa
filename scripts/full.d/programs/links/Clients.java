package links;

import io.millrace.record.BatchHeader;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The clients of an application that moves between clusters. It takes a command a line, and answers each with a line of what it saw. It
 * ends with an exception at the first thing that does not hold.
 *
 * <p>Arguments: the number of groups, and the group.protocol of the second one.
 */
public final class Clients {
  private static final List<String> TOPICS = List.of(Site.ORDERS, Site.PAYMENTS, Site.ACCOUNTS);
  private static final String COMMITTED = "read_committed";
  private static final String UNCOMMITTED = "read_uncommitted";

  private final Writers writers = new Writers();
  private final Groups groups;

  private Clients(Groups groups) {
    this.groups = groups;
  }

  public static void main(String[] arguments) throws Exception {
    Clients clients = new Clients(new Groups(Integer.parseInt(arguments[0]), arguments[1]));
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      System.out.println(clients.run(line.split(" ")));
    }
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalStateException(otherwise);
    }
  }

  private String run(String[] words) throws Exception {
    return switch (words[0]) {
      case "create" -> create(new Site(words[1]));
      case "start" -> start(new Site(words[1]));
      case "await-writes" -> awaitWrites(Integer.parseInt(words[1]));
      case "await-groups" -> awaitGroups();
      case "await-compaction" -> awaitCompaction(new Site(words[1]));
      case "await-empty-marker" -> awaitEmptyMarker(Path.of(words[1]));
      case "keep-tombstones" -> keepTombstones(new Site(words[1]));
      case "stop" -> stop();
      case "check" -> check(new Site(words[1]));
      case "compare" -> compare(new Site(words[1]), new Site(words[2]));
      case "finish" -> finish(new Site(words[1]));
      case "list" -> list(words[1], Path.of(words[2]));
      default -> throw new IllegalArgumentException("no command " + words[0]);
    };
  }

  private String create(Site site) throws Exception {
    site.createTopics();
    Writers.abandonTransaction(site);
    return "created " + TOPICS;
  }

  private String start(Site site) {
    writers.start(site);
    groups.start(site);
    return "the clients run at " + site.address();
  }

  private String awaitWrites(int transactions) throws Exception {
    long wanted = writers.transactions() + transactions;
    await("more transactions", () -> writers.transactions() >= wanted);
    return transactions + " more transactions have ended";
  }

  private String awaitGroups() throws Exception {
    await("a commit of each group", groups::haveAllRead);
    return "each of %s groups has committed".formatted(groups.names().size());
  }

  private String awaitCompaction(Site site) throws Exception {
    await("compaction", () -> site.read(Site.ACCOUNTS, COMMITTED).entrySet().stream().allMatch(each -> !each.getValue().isEmpty()
        && !each.getValue().keySet().containsAll(writers.written(each.getKey()).headMap(each.getValue().lastKey()).keySet())));
    return "each partition of the accounts is compacted at " + site.address();
  }

  private String awaitEmptyMarker(Path partition) throws Exception {
    await("a marker without its record", () -> hasEmptyMarker(partition.resolve("00000000000000000000.log")));
    return "compaction has left a marker without its record in " + partition.getFileName();
  }

  private static boolean hasEmptyMarker(Path segment) throws IOException {
    ByteBuffer batches;
    try {
      batches = ByteBuffer.wrap(Files.readAllBytes(segment));
    } catch (NoSuchFileException e) {
      return false; // Compaction is replacing it.
    }
    for (int at = 0; at + BatchHeader.SIZE_BYTES <= batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
      if (BatchHeader.isControl(batches, at) && BatchHeader.recordCount(batches, at) == 0) {
        return true;
      }
    }
    return false;
  }

  private String keepTombstones(Site site) throws Exception {
    site.keepTombstones();
    return "tombstones and markers are kept for a day from now on";
  }

  private void await(String what, Callable<Boolean> isSeen) throws Exception {
    long deadline = System.nanoTime() + Site.PATIENCE.toNanos();
    while (!isSeen.call()) {
      if (System.nanoTime() - deadline > 0) {
        stop(); // Throws the failure of a client, if that is the cause.
        throw new IllegalStateException("not seen: " + what);
      }
      Thread.sleep(200);
    }
  }

  private String stop() throws Exception {
    writers.stop();
    groups.stop();
    return "the clients have stopped, after %s transactions, of which every third was aborted".formatted(writers.transactions());
  }

  /** Requires what was written, at its offsets, and nothing else. */
  private String check(Site site) {
    List<String> counts = new ArrayList<>();
    for (String topic : TOPICS) {
      int found = 0;
      int all = 0;
      for (Map.Entry<TopicPartition, NavigableMap<Long, Entry>> each : site.read(topic, COMMITTED).entrySet()) {
        NavigableMap<Long, Entry> written = writers.written(each.getKey());
        NavigableMap<Long, Entry> read = each.getValue();
        read.forEach((offset, entry) -> require(entry.equals(written.get(offset)),
            "%s has %s at offset %s, expected %s".formatted(each.getKey(), entry, offset, written.get(offset))));
        require(topic.equals(Site.ACCOUNTS) ? lastValues(read).equals(lastValues(written)) : read.size() == written.size(),
            each.getKey() + " lacks records");
        found += read.size();
        all += written.size();
      }
      counts.add("%s %s of %s".formatted(topic, found, all));
    }
    return "%s has each record as it was acknowledged: %s".formatted(site.address(), String.join(", ", counts));
  }

  /** The state that compaction must keep. */
  private static Map<String, String> lastValues(NavigableMap<Long, Entry> records) {
    Map<String, String> values = new HashMap<>();
    records.values().forEach(entry -> values.compute(entry.key(), (key, before) -> entry.value()));
    return values;
  }

  private String compare(Site source, Site copy) throws Exception {
    require(source.read(Site.ORDERS, UNCOMMITTED).equals(copy.read(Site.ORDERS, UNCOMMITTED)), "the orders differ with the aborted ones");
    Map<String, Map<TopicPartition, OffsetAndMetadata>> theirs = source.offsets(groups.names());
    Map<String, Map<TopicPartition, OffsetAndMetadata>> ours = copy.offsets(groups.names());
    theirs.forEach((group, offsets) -> require(!offsets.isEmpty() && offsets.equals(ours.get(group)),
        "%s is at %s, expected %s".formatted(group, ours.get(group), offsets)));
    return "the aborted records are the same too, and %s groups are where they were, at %s different offsets".formatted(theirs.size(),
        theirs.values().stream().flatMap(offsets -> offsets.values().stream()).map(OffsetAndMetadata::offset).distinct().count());
  }

  private String finish(Site site) throws Exception {
    groups.finish(site, writers);
    return "each of %s groups has read each committed order once".formatted(groups.names().size());
  }

  /** Writes the committed records of a topic into a file, each as partition, offset and value. */
  private String list(String topic, Path file) throws Exception {
    List<String> lines = new ArrayList<>();
    for (TopicPartition partition : Site.partitions(topic)) {
      writers.written(partition).forEach((offset, entry) -> lines.add(partition.partition() + " " + offset + " " + entry.value()));
    }
    Files.write(file, lines);
    return "%s has %s committed records".formatted(topic, lines.size());
  }
}
