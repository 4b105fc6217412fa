package io.millrace.pairs;

import static io.millrace.model.config.TopicSettings.CLEANUP_POLICY;
import static io.millrace.model.config.TopicSettings.COMPRESSION_TYPE;
import static io.millrace.model.config.TopicSettings.DELETE_RETENTION_MS;
import static io.millrace.model.config.TopicSettings.KEY_SCHEMA_VALIDATION;
import static io.millrace.model.config.TopicSettings.MAX_MESSAGE_BYTES;
import static io.millrace.model.config.TopicSettings.MESSAGE_TIMESTAMP_AFTER_MAX_MS;
import static io.millrace.model.config.TopicSettings.MESSAGE_TIMESTAMP_BEFORE_MAX_MS;
import static io.millrace.model.config.TopicSettings.MIN_CLEANABLE_DIRTY_RATIO;
import static io.millrace.model.config.TopicSettings.MIN_INSYNC_REPLICAS;
import static io.millrace.model.config.TopicSettings.RETENTION_MS;
import static io.millrace.model.config.TopicSettings.VALIDATE_RECORDS;
import static io.millrace.model.config.TopicSettings.VALUE_SCHEMA_VALIDATION;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.TerminalRun;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.endpoint.Listener;
import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.config.TopicSettings;
import io.millrace.pairs.Client.Read;
import io.millrace.pairs.Model.Outcome;
import io.millrace.testing.Http;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The features that a topic may have, a row each. A row turns its feature on, makes it act, fails
 * if it does not, and tells the model what that has changed.
 */
enum Row {
  SCHEMAS(KEY_SCHEMA_VALIDATION, VALUE_SCHEMA_VALIDATION) {
    private static final String DOCUMENT =
        """
        {"type": "record", "name": "Document", "fields": [
          {"name": "note", "type": ["null"]}, {"name": "size", "type": "int"}]}\
        """;

    /**
     * Avro writes a small number as one byte, doubled. Values that are no documents begin with a
     * branch that the union lacks: to validate them, the broker looks only at the id.
     */
    @Override
    void prepare(Trial trial) throws IOException {
      trial.set(VALUE_SCHEMA_VALIDATION, true);
      IntFunction<Buffer> value = register(trial, "-value", DOCUMENT);
      trial
          .messages()
          .encodeValues(
              bytes -> value.apply(1).appendBuffer(bytes),
              size -> value.apply(0).appendByte((byte) (2 * size)));
      if (trial.oneOf(true, false)) {
        trial.set(KEY_SCHEMA_VALIDATION, true);
        IntFunction<Buffer> key = register(trial, "-key", "\"string\"");
        trial.messages().encodeKeys(bytes -> key.apply(bytes.length()).appendBuffer(bytes));
      }
    }

    /** Returns the maker of a beginning: the schema's id, and a small number. */
    private IntFunction<Buffer> register(Trial trial, String suffix, String schema)
        throws IOException {
      JsonObject body = JsonObject.of("schema", schema);
      int id = trial.admin().http().post(versions(trial, suffix), body).getInteger("id");
      return number ->
          Buffer.buffer().appendByte((byte) 0).appendInt(id).appendByte((byte) (2 * number));
    }

    private String versions(Trial trial, String suffix) {
      return "/registry/subjects/" + trial.topic() + suffix + "/versions";
    }

    /** Another link copies the schemas, in its own time. */
    @Override
    void onMirror(Trial trial) {
      Http http = trial.admin().http();
      Trial.eventually(() -> http.get(versions(trial, "-value") + "/latest"));
      if (trial.given(KEY_SCHEMA_VALIDATION).isPresent()) {
        Trial.eventually(() -> http.get(versions(trial, "-key") + "/latest"));
      }
    }

    @Override
    void act(Trial trial) {
      Message bare = trial.messages().filler(1).withValue(Buffer.buffer("no schema"));
      trial.refuse(bare, ErrorCode.INVALID_RECORD);
    }
  },

  LIMITS(
      MAX_MESSAGE_BYTES,
      MESSAGE_TIMESTAMP_BEFORE_MAX_MS,
      MESSAGE_TIMESTAMP_AFTER_MAX_MS,
      VALIDATE_RECORDS) {
    @Override
    void prepare(Trial trial) {
      trial.set(MAX_MESSAGE_BYTES, Trial.SEGMENT_BYTES - 100);
      trial.set(MESSAGE_TIMESTAMP_BEFORE_MAX_MS, TimeUnit.DAYS.toMillis(2));
      trial.set(MESSAGE_TIMESTAMP_AFTER_MAX_MS, TimeUnit.HOURS.toMillis(2));
      trial.set(VALIDATE_RECORDS, true);
    }

    @Override
    void act(Trial trial) {
      trial.refuse(trial.messages().filler(Trial.SEGMENT_BYTES - 100), ErrorCode.MESSAGE_TOO_LARGE);
      long farMs = trial.oneOf(1L, Long.MAX_VALUE / 2);
      trial.refuse(trial.messages().filler(1).at(farMs), ErrorCode.INVALID_TIMESTAMP);
    }
  },

  COMPRESSION(COMPRESSION_TYPE) {
    @Override
    void prepare(Trial trial) {
      String type = trial.oneOf("gzip", "snappy", "lz4", "zstd");
      boolean sendsBatches = trial.drawn().writer().listener() != Listener.HTTP;
      if (sendsBatches && trial.oneOf(true, false)) {
        trial.compressInProducers(type);
      } else {
        trial.set(COMPRESSION_TYPE, type);
      }
    }

    /** Producers may leave uncompressed what does not shrink. */
    @Override
    void act(Trial trial) throws Exception {
      Model model = trial.someModel();
      Message small = trial.messages().filler(1);
      Buffer zeros = small.value().copy().appendBytes(new byte[Trial.SEGMENT_BYTES / 2]);
      trial.write(model, List.of(small.withValue(zeros)));
      int leader = trial.leader(trial.cluster(), model);
      Path folder = trial.cluster().data(leader).resolve(trial.partition(model).toString());
      Trial.eventually(
          () -> {
            try (Stream<Path> files = Files.list(folder)) {
              Path newest =
                  files
                      .filter(each -> each.toString().endsWith(".log"))
                      .max(Path::compareTo)
                      .orElseThrow();
              assertThat(TerminalRun.run("log", "dump", newest.toString()))
                  .containsPattern("gzip|snappy|lz4|zstd");
            }
          });
    }
  },

  ACLS {
    @Override
    void prepare(Trial trial) throws Exception {
      for (Client writer : List.of(trial.writer(), trial.bystander())) {
        trial.allow(writer.login, ResourceType.TOPIC, AclOperation.WRITE);
        trial.allow(writer.login, ResourceType.TRANSACTIONAL_ID, AclOperation.WRITE);
      }
      trial.allow(trial.reader().login, ResourceType.TOPIC, AclOperation.READ);
      trial.allow(trial.reader().login, ResourceType.GROUP, AclOperation.READ);
    }

    @Override
    void onMirror(Trial trial) throws Exception {
      trial.admin().run("link copy-acls " + trial.topic());
      act(trial);
    }

    /** A stranger may not write, and who may write may not read. */
    @Override
    void act(Trial trial) throws Exception {
      ErrorCode denied = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      // A reader of an empty partition is done before the answer to its first fetch.
      Model fullest =
          Collections.max(
              trial.models(), Comparator.comparingLong(each -> each.end(true) - each.start()));
      try (Client writer = trial.drawn().writer().open(trial, trial.newUser("stranger"));
          Client reader = trial.drawn().reader().open(trial, trial.bystander().login)) {
        Trial.assertRefused(() -> writer.write(0, trial.messages().some()), denied);
        Trial.assertRefused(() -> reader.read(new Read(fullest.partition(), -1, 0, true)), denied);
        trial.findings().expect(Trial.client(writer.login), Kind.CLIENT_REFUSED);
        trial.findings().expect(Trial.client(reader.login), Kind.CLIENT_REFUSED);
      }
      trial.findings().expect("topic " + trial.topic(), Kind.CLIENT_REFUSED);
    }
  },

  QUOTAS {
    private static final int BYTES_PER_SECOND = 300;

    /** A client may use 10 s of its quota at once; its next request meets the pause. */
    @Override
    void act(Trial trial) throws Exception {
      Model model = trial.someModel();
      Read both = new Read(model.partition(), model.end(), 0, true);
      limit(
          trial,
          trial.writer().login,
          "producer_byte_rate",
          () -> {
            trial.write(model, List.of(trial.messages().filler(11 * BYTES_PER_SECOND)));
            trial.write(model, List.of(trial.messages().filler(1)));
          });
      limit(trial, trial.reader().login, "consumer_byte_rate", () -> trial.checkRead(both));
      Link link = trial.link().orElse(null);
      if (link != null) {
        Message large = trial.messages().filler(11 * BYTES_PER_SECOND);
        limit(trial, link.user(), "consumer_byte_rate", () -> trial.write(model, List.of(large)));
      }
    }

    private void limit(Trial trial, Login login, String quota, Client.Step use) throws Exception {
      setQuota(trial, login, quota, (double) BYTES_PER_SECOND);
      use.run();
      String subject = Trial.client(login);
      Trial.eventually(
          () -> assertThat(trial.admin().http().why(subject).encode()).contains(quota));
      setQuota(trial, login, quota, null);
    }

    private void setQuota(Trial trial, Login login, String quota, Double rate) throws Exception {
      ClientQuotaEntity user = new ClientQuotaEntity(Map.of("user", login.user()));
      ClientQuotaAlteration change = new ClientQuotaAlteration(user, List.of(new Op(quota, rate)));
      trial.cluster().kafka().alterClientQuotas(List.of(change)).all().get();
    }
  },

  RETENTION(RETENTION_MS) {
    /** Everything expires, markers too, up to a segment that begins with a record of the future. */
    @Override
    void act(Trial trial) throws Exception {
      long futureMs = System.currentTimeMillis() + TimeUnit.MINUTES.toMillis(50);
      for (Model model : trial.models()) {
        if (trial.isPromoted()) {
          // The source's record of the future would keep all that follows it.
          trial.roll(model, first -> new Tiers(trial).inNextObject(model, first));
          trial.deleteBefore(model, model.end() - 1);
        }
        trial.roll(model, first -> new Tiers(trial).inNextObject(model, first.at(futureMs)));
        model.deleteBefore(model.end() - 1);
      }
      trial.link().ifPresent(Link::awaitCopied);
      trial.alter(RETENTION_MS, 1);
      trial.awaitOffsets(trial.admin());
    }

    /** Later rows may delete the record of the future, which alone has kept the others. */
    @Override
    void finish(Trial trial) throws Exception {
      trial.alter(RETENTION_MS, TimeUnit.DAYS.toMillis(5));
    }
  },

  COMPACTION(CLEANUP_POLICY, MIN_CLEANABLE_DIRTY_RATIO, DELETE_RETENTION_MS) {
    @Override
    void prepare(Trial trial) {
      boolean deletes = trial.has(RETENTION) || trial.has(DELETED_RECORDS);
      trial.set(CLEANUP_POLICY, deletes ? "compact,delete" : "compact");
      trial.set(MIN_CLEANABLE_DIRTY_RATIO, 0);
      trial.messages().requireKeys();
    }

    @Override
    void act(Trial trial) {
      trial.refuse(trial.messages().filler(1).withKey(null), ErrorCode.INVALID_RECORD);
    }

    /** Later rows write less than a segment, so nothing more is compacted. */
    @Override
    void finish(Trial trial) throws Exception {
      // Tombstones of replicated partitions stay for half a minute at least, and a mirror stops if
      // it is behind for longer than they stay.
      boolean keepsTombstones = trial.has(REPLICAS) || trial.has(LINKS) || trial.oneOf(true, false);
      if (!keepsTombstones) {
        trial.alter(DELETE_RETENTION_MS, 0);
      }
      for (Model model : trial.models()) {
        Message doomed = trial.messages().filler(1);
        trial.write(model, List.of(doomed, doomed.withValue(null)));
        trial.roll(model, UnaryOperator.identity());
        assertThat(model.compact(keepsTombstones)).isPositive();
      }
      trial.awaitRecords();
      // A transaction that is left open later holds the mirror's uploads back, and its compaction.
      trial.link().ifPresent(link -> trial.awaitRecords(link.target().admin(1)));
    }
  },

  /** It finishes before a transaction is left open, which holds uploads back. */
  TIERS(
      TopicSettings.REMOTE_BACKUP_ONLY,
      TopicSettings.REMOTE_STORAGE_ENABLE,
      TopicSettings.LOCAL_RETENTION_BYTES) {
    @Override
    void prepare(Trial trial) {
      new Tiers(trial).enable();
    }

    @Override
    void finish(Trial trial) throws Exception {
      new Tiers(trial).dropLocalRecords();
      new Tiers(trial).expectNote();
    }

    @Override
    void onMirror(Trial trial) {
      new Tiers(trial).expectNote();
    }
  },

  TRANSACTIONS {
    @Override
    void act(Trial trial) throws Exception {
      Model model = trial.someModel();
      trial.interfere(model, Outcome.ABORTED);
      trial.commit(model, trial.messages().some());
    }

    /**
     * One partition ends with markers and aborted records, the other behind an open transaction.
     */
    @Override
    void finish(Trial trial) throws Exception {
      Model closed = trial.someModel();
      Model open = trial.model(1 - closed.partition());
      trial.commit(closed, trial.messages().some());
      trial.interfere(closed, Outcome.ABORTED);
      trial.interfere(open, Outcome.OPEN);
      trial.write(open, trial.messages().some());
      trial.findings().expect("topic " + trial.topic(), new Tiers(trial).ofOpenTransaction());
    }

    @Override
    void onMirror(Trial trial) {
      trial.findings().expect("topic " + trial.topic(), new Tiers(trial).ofOpenTransaction());
    }
  },

  /** The start of a partition may lie within a batch or a transaction. */
  DELETED_RECORDS {
    @Override
    void finish(Trial trial) throws Exception {
      for (Model model : trial.models()) {
        trial.deleteBefore(model, trial.between(model.start() + 1, model.lastRecord()));
      }
    }
  },

  REPLICAS(MIN_INSYNC_REPLICAS) {
    @Override
    void prepare(Trial trial) {
      trial.replicate(Cluster.SIZE);
      trial.set(MIN_INSYNC_REPLICAS, trial.oneOf(2, 3));
    }

    @Override
    void act(Trial trial) throws Exception {
      moveLeader(trial, trial.someModel());
    }

    @Override
    void finish(Trial trial) throws Exception {
      for (Model model : trial.models()) {
        moveLeader(trial, model);
      }
    }

    private void moveLeader(Trial trial, Model model) throws Exception {
      moveLeader(trial, trial.cluster(), model);
      Link link = trial.link().orElse(null);
      if (link != null) {
        moveLeader(trial, link.target(), model);
      }
    }

    private void moveLeader(Trial trial, Cluster cluster, Model model) throws Exception {
      TopicPartition partition = trial.partition(model);
      int old = trial.leader(cluster, model);
      List<Integer> replicas =
          IntStream.range(0, Cluster.SIZE).mapToObj(i -> (old + i) % Cluster.SIZE + 1).toList();
      Admin kafka = cluster.kafka();
      kafka
          .alterPartitionReassignments(
              Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
          .all()
          .get();
      Trial.eventually(
          () -> {
            kafka.electLeaders(ElectionType.PREFERRED, Set.of(partition)).partitions().get();
            assertThat(trial.leader(cluster, model)).as("the leader").isEqualTo(replicas.get(0));
          });
    }
  },

  /**
   * The topic is read through a mirror, which begins among the other rows' acts or after them all.
   * Once that has ended, all rows act again.
   */
  LINKS {
    @Override
    void act(Trial trial) throws Exception {
      if (!trial.isPromoted() && trial.oneOf(true, true, false)) {
        trial.createLink();
        trial.link().orElseThrow().interrupt();
      }
    }

    @Override
    void finish(Trial trial) throws Exception {
      if (!trial.isPromoted() && trial.link().isEmpty()) {
        trial.createLink();
      }
    }

    @Override
    void onMirror(Trial trial) throws Exception {
      Link link = trial.link().orElseThrow();
      link.checkReadOnly();
      link.awaitCopied();
    }
  },

  KEYS(TopicSettings.KEY_INDEX_ENABLE) {
    @Override
    void prepare(Trial trial) {
      trial.set(TopicSettings.KEY_INDEX_ENABLE, true);
    }

    @Override
    void act(Trial trial) {
      Map<String, NewPartitions> more = Map.of(trial.topic(), NewPartitions.increaseTo(9));
      if (!trial.isPromoted()) {
        Trial.assertRefused(
            () -> trial.cluster().kafka().createPartitions(more).all().get(),
            ErrorCode.INVALID_PARTITIONS);
      }
    }

    /** A link does not copy the setting. */
    @Override
    void onMirror(Trial trial) throws IOException {
      trial.alter(TopicSettings.KEY_INDEX_ENABLE, true);
    }
  },

  /** Reads by key go through the key history index. */
  KEY_HISTORY(TopicSettings.KEY_HISTORY_ENABLE) {
    @Override
    void prepare(Trial trial) {
      trial.set(TopicSettings.KEY_HISTORY_ENABLE, true);
    }
  },

  ERASURE(TopicSettings.ERASURE_ENABLE) {
    @Override
    void prepare(Trial trial) {
      trial.set(TopicSettings.ERASURE_ENABLE, true);
    }

    @Override
    void act(Trial trial) throws Exception {
      new SpecialWrites(trial).erase();
    }

    /** A link does not copy the setting. */
    @Override
    void onMirror(Trial trial) throws IOException {
      trial.alter(TopicSettings.ERASURE_ENABLE, true);
    }
  },

  MESSAGE_IDS(TopicSettings.MESSAGE_ID_WINDOW_MS) {
    @Override
    void act(Trial trial) throws Exception {
      new SpecialWrites(trial).repeatWithId();
    }
  },

  /** Producers cannot write to a presence topic, so it is a second one beside the case's. */
  PRESENCE(TopicSettings.PRESENCE_ENABLE) {
    @Override
    void act(Trial trial) throws Exception {
      new SpecialWrites(trial).enterAndLeave();
    }
  },

  /** The topic is also read with filters and as a table, by {@link Filters}; members filter too. */
  FILTERS {
    @Override
    void act(Trial trial) throws Exception {
      new Filters(trial).checkFollowing();
    }
  },

  /** The topic is also read as a queue, by {@link Queues}. */
  QUEUES(TopicSettings.DEAD_LETTERS);

  private final List<Object> covered;

  /**
   * @param covered the topic settings and the constants of {@link Feature} that the row exercises
   */
  Row(Object... covered) {
    this.covered = List.of(covered);
  }

  List<Object> covered() {
    return covered;
  }

  /** Runs before the topic is created. */
  void prepare(Trial trial) throws Exception {}

  /** Runs between writes; the order of the rows is drawn. */
  void act(Trial trial) throws Exception {}

  /** Runs after the writes and before the reads, in the order of the rows. */
  void finish(Trial trial) throws Exception {}

  /** Runs when the clients have moved to the mirror, before they read it. */
  void onMirror(Trial trial) throws Exception {}
}
