package io.millrace.stories;

import io.millrace.client.ProducerRecord;
import io.millrace.client.TicketRequest;
import io.millrace.client.TopicPermissions;
import io.millrace.client.Transaction;
import io.millrace.endpoint.Listener;
import io.millrace.model.TopicName;
import io.millrace.model.access.Operation;
import io.millrace.testing.Await;
import io.millrace.testing.Seeds;
import io.millrace.testing.SettingPairs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * A {@link Story} of an application that shows a table object. Its topic has deletions and
 * transactions, and may be compacted, or split before it got its index.
 */
final class TableStory {
  private static final List<String> KEYS = StoryTopics.KEYS;

  /** The records of each key in a burst, which is far more than the table's credit. */
  private static final int BURST = 10;

  /** The first change of a busy row may come before the table has fallen behind. */
  private static final int BUSY_REFRESHES = 2;

  private interface Step {
    void run() throws Exception;
  }

  private final World world;
  private final NodeApplications node;
  private final long seed;
  private final String topic;
  private final Random random;
  private final Condition own;
  private final Condition ofTicket;
  private final boolean isCompacted;
  private final RowsOracle oracle;
  private final Map<String, Integer> partitions = new HashMap<>();
  private Link link;
  private TableApplication application;
  private int writtenCount;

  /**
   * @param node null for the Java client
   */
  TableStory(World world, NodeApplications node, long seed) {
    this.world = world;
    this.node = node;
    this.seed = seed;
    this.topic = "t" + seed;
    this.random = Seeds.random(seed);
    this.own = chance(4) ? Condition.ofValues('b') : Condition.NONE;
    this.ofTicket = chance(3) ? Condition.ofValues('c') : Condition.NONE;
    this.isCompacted = chance(2);
    this.oracle = new RowsOracle(new Condition(null, own.test().and(ofTicket.test())));
  }

  private boolean chance(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }

  /** Runs the story; returns its steps and what went wrong, if anything did. */
  Optional<String> run() {
    try {
      try {
        begin();
        for (World.Event event : world.events()) {
          chapter();
          oracle.note("event " + event);
          world.endChapter();
        }
        chapter();
        catchUp();
      } finally {
        world.endStory();
        if (application != null) {
          link.restore();
          application.close();
          link.close();
        }
      }
      return Optional.empty();
    } catch (Exception | AssertionError e) {
      return Optional.of("table story %s: %s%n%s%n".formatted(seed, e, oracle.transcript()));
    }
  }

  private void begin() throws Exception {
    createTopic();
    String ticket = null;
    if (ofTicket.where() != null) {
      TopicPermissions reads = TopicPermissions.of(topic, Operation.READ).where(ofTicket.where());
      ticket = world.issueTicket(TicketRequest.of(reads));
    }
    List<String> keys = drawKeys();
    oracle.note("show where " + own.where() + ", with a ticket for " + ofTicket.where());
    link = world.link(node == null ? Listener.TCP : Listener.HTTP);
    application =
        node == null
            ? new JavaTableApplication(world.vertx, link.address(), oracle)
            : node.openTable(link.address(), oracle);
    application.show(new TableApplication.Wish(topic, keys, own.where(), ticket));
  }

  /** A topic with an index cannot be split. After an earlier split, a key may have two rows. */
  private void createTopic() throws Exception {
    TopicName name = new TopicName(topic);
    int count = 1 + random.nextInt(2);
    world.admin.createTopic(name, count, Map.of(), false);
    writeFirstRecords();
    if (chance(3)) {
      oracle.note("split");
      world.admin.splitTopic(name, count, false, true);
      writeFirstRecords();
    }
    Map<String, String> settings = SettingPairs.of("key.index.enable", "true");
    if (isCompacted) {
      settings.putAll(
          SettingPairs.of(
              "cleanup.policy", "compact",
              "segment.ms", "100",
              "min.cleanable.dirty.ratio", "0",
              "delete.retention.ms", "0"));
    }
    oracle.note("set " + settings);
    world.admin.alterTopic(name, settings);
  }

  /** Writes each key where the producer puts it. */
  private void writeFirstRecords() throws Exception {
    for (String key : KEYS) {
      Written record = next(key, 'a');
      int partition =
          world.producer.send(ProducerRecord.ofText(topic, key, record.value())).join().partition();
      partitions.put(key, partition);
      oracle.onWriting(new Written(topic, partition, key, record.value(), 0, record.number()));
    }
  }

  private void chapter() throws Exception {
    List<Step> steps =
        List.of(
            () -> write(draw(1 + random.nextInt(5))),
            () -> write(draw(BURST * KEYS.size())),
            this::commit,
            this::abort,
            () -> application.setKeys(drawKeys()),
            () -> application.setKeys(drawKeys()),
            this::loseConnection,
            this::catchUp,
            this::catchUp,
            this::keepBusy,
            this::compactAway);
    for (int left = 2 + random.nextInt(4); left > 0; left--) {
      steps.get(random.nextInt(steps.size())).run();
      oracle.check();
    }
  }

  private List<String> drawKeys() {
    int oneIn = chance(8) ? 1 : 3;
    List<String> keys = chance(4) ? null : KEYS.stream().filter(key -> !chance(oneIn)).toList();
    oracle.note("keys " + keys);
    oracle.onKeys(keys);
    return keys;
  }

  /** The next record of a key, whose value begins with this letter; a tombstone for a space. */
  private Written next(String key, char letter) {
    String value = letter == ' ' ? null : "%s%04d".formatted(letter, writtenCount);
    return new Written(topic, partitions.getOrDefault(key, 0), key, value, 0, writtenCount++);
  }

  private String drawKey() {
    return KEYS.get(random.nextInt(KEYS.size()));
  }

  private List<Written> draw(int count) {
    List<Written> records = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      records.add(next(drawKey(), "aabc ".charAt(random.nextInt(5))));
    }
    oracle.note("write " + records.stream().map(each -> each.key() + "=" + each.value()).toList());
    return records;
  }

  private ProducerRecord toSend(Written record) {
    oracle.onWriting(record);
    return ProducerRecord.ofText(topic, record.key(), record.value())
        .withPartition(record.partition());
  }

  private void write(List<Written> records) throws InterruptedException {
    List<CompletableFuture<?>> sent = new ArrayList<>();
    for (Written each : records) {
      sent.add(world.producer.send(toSend(each)));
    }
    sent.forEach(CompletableFuture::join);
  }

  private void commit() throws InterruptedException {
    oracle.note("in a transaction:");
    world.producer.sendTransaction(Transaction.of(draw(6).stream().map(this::toSend).toList()));
  }

  private void abort() throws Exception {
    oracle.note("in a transaction that is aborted:");
    world.writeAndAbort(draw(6));
  }

  private void loseConnection() {
    boolean staysDown = chance(2);
    oracle.note(staysDown ? "the link goes down" : "the connection is lost");
    link.cut(staysDown);
  }

  private void catchUp() throws Exception {
    oracle.note("catch up");
    link.restore();
    application.awaitRows();
    oracle.await(() -> false);
    oracle.onComplete();
  }

  /** Writes all keys faster than the table may read, until each row has changed twice. */
  private void keepBusy() throws Exception {
    catchUp();
    oracle.note("all keys are busy");
    long deadlineNanos = System.nanoTime() + Await.LIMIT.toNanos();
    for (int i = 0; i < BUSY_REFRESHES; i++) {
      for (int since = writtenCount; !oracle.showsAllSince(since); oracle.check()) {
        Await.require(System.nanoTime() < deadlineNanos, "a busy key starves");
        List<Written> burst = new ArrayList<>();
        for (int at = 0; at < BURST * KEYS.size(); at++) {
          burst.add(next(KEYS.get(at % KEYS.size()), 'a'));
        }
        write(burst);
      }
    }
  }

  /** Deletes a key while the table is offline, and lets compaction remove the tombstone. */
  private void compactAway() throws Exception {
    String key = drawKey();
    oracle.note("the link goes down, and " + key + " is deleted");
    link.cut(true);
    long offset = world.producer.send(toSend(next(key, ' '))).join().offset();
    String path =
        "/v1/topics/%s/records?partition=%s&offset=%s"
            .formatted(topic, partitions.get(key), offset);
    if (isCompacted) {
      Await.until(
          "compaction removes the tombstone",
          () -> {
            // An aborted record closes the segment, and changes no row.
            world.writeAndAbort(List.of(next(key, 'x')));
            return world.http().tree(path).get("records").isEmpty();
          });
    }
  }
}
