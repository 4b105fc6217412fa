package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingAdmin;
import io.millrace.client.Consumer;
import io.millrace.client.ConsumerGap;
import io.millrace.client.RebalanceListener;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.testing.Await;
import io.millrace.testing.TestNodes;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Crosses the kinds of reader with their starts, and with what can happen while a reader is
 * stopped. The oracle knows no offsets or rows, only this rule:
 *
 * <p>A reader gets every record that was written after it first asked for that topic, or a gap that
 * names it. Of a topic that is newer than the reader it gets all, unless it names a timestamp or a
 * count. It gets other records only if it asked for them.
 */
final class ReaderStartsIT {
  private static final int COUNT = 1;
  private static final int BATCH = 4;

  @TempDir private static Path folder;
  private static TestNodes nodes;
  private static Vertx vertx;
  private static BlockingAdmin admin;

  private enum Kind {
    TOKEN,
    TOKEN_OF_PATTERN,
    GROUP,
    GROUP_OF_PATTERN,
    QUEUE;

    boolean isPattern() {
      return this == TOKEN_OF_PATTERN || this == GROUP_OF_PATTERN;
    }

    boolean isToken() {
      return this == TOKEN || this == TOKEN_OF_PATTERN;
    }
  }

  private enum Start {
    DEFAULT,
    EARLIEST,
    /** A time that is later than all records. */
    TIMESTAMP,
    COUNT
  }

  private enum Event {
    MORE_RECORDS,
    NEW_TOPIC,
    /** The reader adds a topic that is older than itself. */
    OLD_TOPIC,
    RECREATED_TOPIC,
    SPLIT,
    ADDED_PARTITION,
    /** Its first attempt names a topic that is created afterwards. */
    REFUSAL,
    /** A member stops before its first commit, and its topic gets a partition. */
    NO_COMMIT
  }

  @BeforeAll
  static void start() {
    nodes = TestNodes.start(folder, 1, Map.of());
    vertx = Vertx.vertx();
    admin = BlockingAdmin.open(Map.of("bootstrap.servers", nodes.addresses(Listener.TCP)));
  }

  @AfterAll
  static void stop() {
    admin.close();
    vertx.close().await();
    nodes.close();
  }

  private static boolean isPossible(Kind kind, Start start, Event event) {
    // A token replaces the start, and a queue has only two.
    boolean hasStart =
        kind.isToken()
            ? start == Start.DEFAULT
            : kind != Kind.QUEUE || start == Start.DEFAULT || start == Start.EARLIEST;
    return hasStart
        && switch (event) {
          case OLD_TOPIC -> !kind.isPattern();
          case REFUSAL -> kind == Kind.GROUP || kind == Kind.QUEUE;
          case NO_COMMIT -> !kind.isToken() && kind != Kind.QUEUE && start == Start.DEFAULT;
          default -> true;
        };
  }

  @Test
  void shouldNeitherSkipNorRepeatWhateverHappensWhileAReaderIsStopped() {
    // given
    List<Case> cases = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      for (Start start : Start.values()) {
        for (Event event : Event.values()) {
          if (isPossible(kind, start, event)) {
            cases.add(new Case(kind, start, event, false, "c" + cases.size()));
            cases.add(new Case(kind, start, event, true, "c" + cases.size()));
          }
        }
      }
    }
    forEach(cases, Case::visitAndLeave);

    // when half of the cases return to a new coordinator
    Map<Boolean, List<Case>> byRestart =
        cases.stream().collect(Collectors.partitioningBy(each -> cases.indexOf(each) % 4 % 3 == 0));
    forEach(byRestart.get(false), Case::visit);
    nodes.stop(List.of(1));
    nodes.start(List.of(1));
    forEach(byRestart.get(true), Case::visit);

    // then
    assertThat(cases.stream().flatMap(Case::violations)).isEmpty();
  }

  @Test
  void shouldKeepAMemberAtItsOwnOffsetInANewerTopicUnlessThatIsReplaced() throws Exception {
    // given a group that is older than two topics, and a member that never commits
    Case own = new Case(Kind.GROUP, Start.DEFAULT, Event.REFUSAL, false, "own");
    Map<String, String> settings = own.settings();
    settings.put("enable.auto.commit", "false");
    own.create("own-old");
    ReaderVisit.read(vertx, settings, Subscription.topics("own-old"), 1);
    Subscription both = Subscription.topics("own-a", "own-b");
    assertThat(ReaderVisit.read(vertx, settings, both, 2).refusal).isNotNull();
    own.create("own-a");
    own.create("own-b");
    Map<TopicPartition, Long> saved =
        Map.of(TopicPartition.of("own-a", 0), 3L, TopicPartition.of("own-b", 0), 3L);
    BlockingQueue<Map<TopicPartition, Long>> starts = new LinkedBlockingQueue<>();
    Consumer member =
        Consumer.create(vertx, settings)
            .rebalanceListener(
                new RebalanceListener() {
                  @Override
                  public void onAssigned(Map<TopicPartition, Long> positions) {
                    starts.add(positions);
                  }
                });
    member.subscribe(both.from(StartPosition.offsets(saved))).await();
    assertThat(next(starts, 2)).isEqualTo(saved);

    // when
    admin.deleteTopic(new TopicName("own-b"));
    own.create("own-b");
    assertThat(next(starts, 1)).isEqualTo(Map.of(TopicPartition.of("own-b", 0), 0L));
    nodes.stop(List.of(1));
    nodes.start(List.of(1));

    // then
    assertThat(next(starts, 2))
        .isEqualTo(Map.of(TopicPartition.of("own-a", 0), 3L, TopicPartition.of("own-b", 0), 0L));
    member.close().await();
  }

  @Test
  void shouldLetAQueueSkipANewTopicButNoAddedPartitionIfItsSettingSaysLatest() throws Exception {
    // given
    Case jobs = new Case(Kind.QUEUE, Start.DEFAULT, Event.NEW_TOPIC, false, "set");
    nodes
        .http(1)
        .call(
            "PATCH",
            "/v1/queues/set",
            JsonObject.of("settings", Map.of("share.auto.offset.reset", "latest")));
    jobs.create("set-a");
    ReaderVisit.work(nodes.http(1), "set", List.of("set-a"), false);

    // when
    jobs.create("set-b");
    admin.createPartitions(new TopicName("set-a"), 2);
    nodes
        .http(1)
        .post(
            "/v1/topics/set-a/records", JsonArray.of(JsonObject.of("partition", 1, "value", "x")));

    // then
    assertThat(ReaderVisit.work(nodes.http(1), "set", List.of("set-a", "set-b"), false).values)
        .containsExactly("x");
  }

  private static Map<TopicPartition, Long> next(
      BlockingQueue<Map<TopicPartition, Long>> starts, int partitions) {
    Map<TopicPartition, Long> found = new HashMap<>();
    Await.until(
        partitions + " assigned partitions",
        () -> {
          found.putAll(Objects.requireNonNullElse(starts.poll(), Map.of()));
          return found.size() == partitions;
        });
    return found;
  }

  private interface Step {
    void run(Case each) throws Exception;
  }

  private static void forEach(List<Case> cases, Step step) {
    Queue<Case> left = new ConcurrentLinkedQueue<>(cases);
    TestNodes.sideBySide(
        Collections.nCopies(8, left),
        queue -> {
          for (Case each = queue.poll(); each != null; each = queue.poll()) {
            try {
              step.run(each);
            } catch (Exception e) {
              throw new AssertionError(each.toString(), e);
            }
          }
          return queue;
        });
  }

  /** A record, and what the rule says about it. */
  private static final class Written {
    private String value;
    private TopicPartition partition;
    private long offset;
    private boolean isDue;
    private boolean isDeleted;
  }

  /** One reader, with its two topics. */
  private static final class Case {
    private final Kind kind;
    private final Start start;
    private final Event event;
    private final boolean deletes;
    private final String name;
    private final String first;
    private final String second;
    private final List<Written> written = new ArrayList<>();
    private final Map<String, Integer> partitionCounts = new HashMap<>();
    private final Set<String> askedFor = new LinkedHashSet<>();
    private final Set<String> newerTopics = new HashSet<>();
    private final List<ReaderVisit> visits = new ArrayList<>();

    Case(Kind kind, Start start, Event event, boolean deletes, String name) {
      this.kind = kind;
      this.start = start;
      this.event = event;
      this.deletes = deletes;
      this.name = name;
      this.first = name + "-a";
      this.second = name + "-b";
    }

    void visitAndLeave() throws Exception {
      create(first);
      if (event == Event.OLD_TOPIC) {
        create(second);
      }
      ask(first);
      if (event == Event.REFUSAL || kind.isPattern()) {
        ask(second);
      }
      visit();
      switch (event) {
        case NEW_TOPIC, REFUSAL -> create(second);
        case RECREATED_TOPIC -> {
          admin.deleteTopic(new TopicName(first));
          written.forEach(each -> each.partition = null);
          create(first);
        }
        case SPLIT -> admin.splitTopic(new TopicName(first), 1, false, true);
        case ADDED_PARTITION, NO_COMMIT -> admin.createPartitions(new TopicName(first), 2);
        default -> {}
      }
      if (Set.of(Event.SPLIT, Event.ADDED_PARTITION, Event.NO_COMMIT).contains(event)) {
        partitionCounts.put(first, 2);
      }
      for (String topic : partitionCounts.keySet()) {
        write(topic);
      }
      if (deletes) {
        deleteAllButTheLastTwo();
      }
      if (partitionCounts.containsKey(second)) {
        ask(second);
      }
    }

    void create(String topic) throws Exception {
      admin.createTopic(new TopicName(topic), 1, Map.of(), false);
      partitionCounts.put(topic, 1);
      if (!visits.isEmpty()) {
        newerTopics.add(topic);
      }
      write(topic);
    }

    private void write(String topic) throws IOException {
      for (int partition = 0; partition < partitionCounts.get(topic); partition++) {
        TopicPartition where = TopicPartition.of(topic, partition);
        JsonArray records = new JsonArray();
        for (int i = 0; i < BATCH; i++) {
          Written record = new Written();
          record.value = where + "#" + written.size();
          record.offset = in(where).count();
          record.partition = where;
          record.isDue = askedFor.contains(topic);
          written.add(record);
          records.add(JsonObject.of("partition", partition, "value", record.value));
        }
        nodes.http(1).post("/v1/topics/" + topic + "/records", records);
      }
    }

    private Stream<Written> in(TopicPartition partition) {
      return written.stream().filter(each -> partition.equals(each.partition));
    }

    private void deleteAllButTheLastTwo() throws InterruptedException {
      for (Map.Entry<String, Integer> topic : partitionCounts.entrySet()) {
        for (int partition = 0; partition < topic.getValue(); partition++) {
          TopicPartition where = TopicPartition.of(topic.getKey(), partition);
          long start = admin.deleteRecords(where, in(where).count() - 2);
          in(where).forEach(each -> each.isDeleted = each.offset < start);
        }
      }
    }

    /** The reader names a topic, and with that asks for some of its past. */
    private void ask(String topic) {
      if (askedFor.add(topic) && !(event == Event.REFUSAL && kind == Kind.GROUP)) {
        askForPast(topic);
      }
    }

    private void askForPast(String topic) {
      List<Written> past = in(TopicPartition.of(topic, 0)).toList();
      boolean continues = kind.isToken() && !visits.isEmpty();
      for (Written each : past) {
        each.isDue |=
            switch (continues || kind == Kind.QUEUE ? Start.EARLIEST : start) {
              case DEFAULT -> newerTopics.contains(topic);
              case EARLIEST -> !each.isDeleted;
              case TIMESTAMP -> false;
              case COUNT -> each.offset >= past.size() - COUNT;
            };
      }
    }

    Map<String, String> settings() {
      Map<String, String> settings = new HashMap<>();
      settings.put("bootstrap.servers", nodes.addresses(Listener.TCP));
      if (!kind.isToken()) {
        settings.put("group.id", name);
        settings.put("enable.auto.commit", String.valueOf(event != Event.NO_COMMIT));
      }
      return settings;
    }

    void visit() throws IOException {
      List<String> topics = List.copyOf(askedFor);
      if (kind == Kind.QUEUE) {
        visits.add(ReaderVisit.work(nodes.http(1), name, topics, start == Start.EARLIEST));
        return;
      }
      if (event == Event.REFUSAL && !visits.isEmpty() && start != Start.DEFAULT) {
        // In the topic that existed, the start that it names counts from the accepted attempt.
        in(TopicPartition.of(first, 0)).forEach(each -> each.isDue = false);
        askForPast(first);
      }
      Subscription wanted =
          kind.isPattern() ? Subscription.pattern(name + "-.") : Subscription.topics(topics);
      if (kind.isToken() && !visits.isEmpty()) {
        wanted = wanted.from(StartPosition.resume(visits.get(0).token));
      } else if (start != Start.DEFAULT) {
        wanted =
            wanted.from(
                switch (start) {
                  case TIMESTAMP -> StartPosition.timestamp(Long.MAX_VALUE / 2);
                  case COUNT -> StartPosition.last(COUNT);
                  default -> StartPosition.earliest();
                });
      }
      int partitions = topics.stream().mapToInt(t -> partitionCounts.getOrDefault(t, 0)).sum();
      visits.add(ReaderVisit.read(vertx, settings(), wanted, partitions));
    }

    Stream<String> violations() {
      List<String> got = visits.stream().flatMap(visit -> visit.values.stream()).toList();
      ReaderVisit last = visits.get(1);
      List<String> found = new ArrayList<>();
      if (last.refusal != null || (visits.get(0).refusal != null) != (event == Event.REFUSAL)) {
        found.add("refusals " + visits.get(0).refusal + " and " + last.refusal);
      }
      long unreported = -last.removed;
      boolean hasLost = false;
      for (Written each : written) {
        int times = Collections.frequency(got, each.value);
        boolean isMissing = each.isDue && times == 0;
        hasLost |= isMissing;
        if (times > (each.isDue ? 1 : 0)) {
          found.add("got " + each.value + " " + times + " times");
        } else if (isMissing && !each.isDeleted) {
          found.add("skipped " + each.value);
        } else if (isMissing && last.gaps.stream().noneMatch(gap -> names(gap, each))) {
          unreported++;
        }
      }
      if (unreported > 0) {
        found.add(unreported + " records are in no gap");
      } else if (!hasLost && (last.removed > 0 || !last.gaps.isEmpty())) {
        found.add("a needless gap: " + last.gaps);
      }
      return found.stream().limit(1).map(what -> this + ": " + what);
    }

    private static boolean names(ConsumerGap gap, Written record) {
      return TopicPartition.of(gap.topic(), gap.partition()).equals(record.partition)
          && gap.fromOffset() <= record.offset
          && record.offset < gap.toOffset();
    }

    @Override
    public String toString() {
      return "%s %s %s%s".formatted(kind, start, event, deletes ? " and deleted records" : "");
    }
  }
}
