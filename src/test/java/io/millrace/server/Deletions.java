package io.millrace.server;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The deletions that the operator of an {@link OperatorWorld} orders, by request or by a setting,
 * and the records that each may take. It holds DeletedStaysDeleted.
 */
final class Deletions {
  /** No batch of the clients is larger. */
  private static final int BATCH_BYTES = 200;

  private static final String AT_ONCE_MS = "7";
  private static final String HARMLESS_MS = Long.toString(TimeUnit.DAYS.toMillis(60));
  private static final int REQUEST_MS = 4_000;

  private final OperatorWorld world;
  private final Random random;
  private final Map<PartitionId, List<Integer>> sent = new LinkedHashMap<>();
  private final Map<PartitionId, Long> confirmedStarts = new HashMap<>();

  Deletions(OperatorWorld world) {
    this.world = world;
    this.random = world.random();
  }

  void deleteRecords(PartitionId id) {
    deleteRecords(id, random.nextBoolean());
  }

  private void deleteRecords(PartitionId id, boolean takesAll) {
    List<Ledger.Entry> owed = world.ledger().owed(id);
    List<OperatedNode> leaders = world.clients().leaders(id);
    if (owed.isEmpty() || leaders.isEmpty()) {
      return;
    }
    long before = (takesAll ? owed.get(owed.size() - 1) : world.pick(owed)).offset() + 1;
    NodeProcess process = world.pick(leaders).serving().orElseThrow();
    world.note("operator: deletes %s before offset %s", world.name(id), before);
    if (!SimulatedClients.isCompacted(world.image().topic(id.topicId()).orElseThrow())) {
      world.ledger().onExpiring(id, before);
    }
    Promise<Long> start = Promise.promise();
    process.execute(
        () ->
            process
                .partitions()
                .deleteRecords(id, before, process.deadline(REQUEST_MS))
                .onComplete(start));
    if (world.await(start.future(), REQUEST_MS) && !process.loop().hasEnded()) {
      world.note("operator: they are deleted");
      confirmedStarts.merge(id, before, Math::max);
    }
  }

  /** A leader deletes alone, and then loses its power and records that its follower has. */
  void deleteWhileFollowerIsAway() {
    for (PartitionId id : world.partitions()) {
      PartitionImage partition = world.image().partition(id).orElseThrow();
      List<OperatedNode> leaders = world.clients().leaders(id);
      if (partition.inSyncReplicas().size() == 2
          && leaders.size() == 1
          && !SimulatedClients.isCompacted(world.image().topic(id.topicId()).orElseThrow())) {
        TopicName topic = world.name(id).topic();
        world
            .operator()
            .alter(
                topic,
                Map.of("min.insync.replicas", "1", "flush.mode", "async", "flush.ms", "20000"));
        world.clients().burst(id, 3);
        world.pass(50);
        world.others(leaders.get(0)).stream()
            .filter(node -> partition.mayLead(node.id()))
            .forEach(world.operator()::stop);
        boolean isForced = random.nextBoolean();
        if (isForced || random.nextInt(4) == 0) {
          world.clients().burst(id, 8);
          world.pass(200);
        }
        deleteRecords(id, isForced || random.nextBoolean());
        world.outages().losePower(leaders.get(0));
        if (isForced) {
          goOnWithout(leaders.get(0), id);
        }
        world.operator().startAll();
        world.operator().alter(topic, Map.of("flush.ms", "1000"));
        return;
      }
    }
  }

  /** Forces the election of a follower, which gives deleted offsets to new records. */
  private void goOnWithout(OperatedNode leader, PartitionId id) {
    leader.disable();
    world.others(leader).forEach(OperatedNode::enable);
    world.pass(6_000);
    PartitionImage partition = world.image().partition(id).orElseThrow();
    if (partition.leader().isEmpty()) {
      confirmedStarts.remove(id);
      world
          .ledger()
          .acceptLoss(
              id, partition.replicas().stream().filter(node -> !node.equals(leader.id())).toList());
      world
          .operator()
          .command(
              new ControllerCommand.AcceptLoss(
                  world.name(id).topic(), List.of(id.partition()), false));
      world.pass(random.nextInt(6_000));
    }
  }

  /** The offset below which a leader may serve nothing; lost files may have taken the proof. */
  long confirmedStart(PartitionId id) {
    return world.hadAccident() ? 0 : confirmedStarts.getOrDefault(id, 0L);
  }

  /** Sets a retention that deletes all, some or no records, and mostly takes it back. */
  void shortenRetention(TopicName topic) {
    Map<String, String> changes =
        new TreeMap<>(Map.of("local.retention.ms", "-2", "local.retention.bytes", "-2"));
    if (random.nextBoolean()) {
      changes.put("retention.ms", world.pick(List.of(AT_ONCE_MS, AT_ONCE_MS, HARMLESS_MS)));
    } else {
      changes.put("retention.bytes", world.pick(List.of("2000", "5000")));
    }
    world.operator().alter(topic, changes);
    world.pass(random.nextInt(6_000));
    if (changes.containsValue(AT_ONCE_MS) || random.nextBoolean()) {
      world.operator().alter(topic, Map.of("retention.ms", HARMLESS_MS, "retention.bytes", "-1"));
    }
  }

  /** Sets a retention in milliseconds that was meant as days, and notices it too late. */
  void expireAll(TopicName topic) {
    world.operator().alter(topic, Map.of("retention.ms", AT_ONCE_MS));
    world.pass(5_000);
    world.operator().alter(topic, Map.of("retention.ms", HARMLESS_MS));
  }

  /** Local limits of a tiered topic, under which uploaded records leave the nodes or stay. */
  Map<String, String> localRetention(boolean isShort) {
    boolean isByTime = random.nextBoolean();
    return Map.of(
        "local.retention.ms", isShort && isByTime ? AT_ONCE_MS : HARMLESS_MS,
        "local.retention.bytes", isShort && !isByTime ? "1000" : "-2");
  }

  /** Whether some node may be deleting the uploaded records of a partition. */
  boolean hasShortLocalRetention(PartitionId id) {
    return settingsInUse(id)
        .anyMatch(
            settings ->
                AT_ONCE_MS.equals(settings.given().get("local.retention.ms"))
                    || settings.get(TopicSettings.LOCAL_RETENTION_BYTES) >= 0);
  }

  void onSent(PartitionId id, int number) {
    sent.computeIfAbsent(id, first -> new ArrayList<>()).add(number);
    applyRetention(id);
  }

  void onImage() {
    sent.keySet().forEach(this::applyRetention);
  }

  /** A limit in bytes keeps at least the newest records that fit into it. */
  private void applyRetention(PartitionId id) {
    List<Integer> numbers = sent.get(id);
    settingsInUse(id)
        .filter(settings -> !settings.given().containsKey("cleanup.policy"))
        .mapToLong(
            settings ->
                AT_ONCE_MS.equals(settings.given().get("retention.ms"))
                    ? 0
                    : settings.get(TopicSettings.RETENTION_BYTES))
        .filter(bytes -> bytes >= 0)
        .map(bytes -> Math.max(0, numbers.size() - bytes / BATCH_BYTES))
        .max()
        .ifPresent(expired -> world.ledger().onExpiring(id, numbers.subList(0, (int) expired)));
  }

  /** The committed settings of a topic, and the earlier ones that running nodes still have. */
  private Stream<SettingValues> settingsInUse(PartitionId id) {
    return Stream.concat(
            Stream.of(world.image()),
            world.nodes().stream().flatMap(node -> node.process().stream()).map(NodeProcess::image))
        .flatMap(image -> image.topic(id.topicId()).stream())
        .map(TopicImage::settings);
  }
}
