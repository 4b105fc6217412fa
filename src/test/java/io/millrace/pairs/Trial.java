package io.millrace.pairs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.Setting;
import io.millrace.model.config.TopicSettings;
import io.millrace.pairs.Client.Read;
import io.millrace.pairs.Client.Step;
import io.millrace.pairs.Message.Stored;
import io.millrace.pairs.Model.Outcome;
import io.millrace.pairs.Way.Can;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.Seeds;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The run of one {@link Case}: a topic with its own users and groups, and the model of it. Each
 * write goes to both.
 */
final class Trial implements AutoCloseable {
  static final int SEGMENT_BYTES = 4_096;

  private static final int PARTITIONS = 2;

  private final Case drawn;
  private final Cluster standby;
  private final Random random;
  private final Messages messages;
  private final List<Model> models = IntStream.range(0, PARTITIONS).mapToObj(Model::new).toList();
  private final Map<String, String> settings = new HashMap<>();
  private final List<Client> clients = new ArrayList<>();
  private int replicas = 1;
  private String producerCompression = "none";

  /** Null while there is none. */
  private Link link;

  // These change when the clients move to the standby.
  private Cluster cluster;
  private Findings findings;
  private Login admin;
  private Client writer;
  private Client reader;
  private KafkaClient bystander;

  /**
   * @param standby the cluster to which a link copies the topic
   */
  Trial(Case drawn, Cluster cluster, Cluster standby) throws Exception {
    this.drawn = drawn;
    this.standby = standby;
    this.random = Seeds.random(drawn.seed() * 1_000 + drawn.number());
    this.messages = new Messages(random);
    for (String role : List.of("writer", "reader", "bystander")) {
      cluster.newUser(userName(role), 1);
    }
    connectTo(cluster);
  }

  private void connectTo(Cluster next) {
    cluster = next;
    findings = new Findings();
    admin = next.admin(someNode());
    writer = drawn.writer().open(this, next.user(userName("writer"), someNode()));
    reader = drawn.reader().open(this, next.user(userName("reader"), someNode()));
    bystander = new KafkaClient(this, next.user(userName("bystander"), someNode()));
    clients.addAll(List.of(writer, reader, bystander));
  }

  void run() throws Exception {
    set(TopicSettings.SEGMENT_BYTES, SEGMENT_BYTES);
    for (Row row : drawn.rows()) {
      row.prepare(this);
    }
    NewTopic topic = new NewTopic(topic(), PARTITIONS, (short) replicas).configs(settings);
    cluster.kafka().createTopics(List.of(topic)).all().get();
    exercise();
    if (has(Row.LINKS)) {
      moveToStandby();
      exercise();
    }
    check(new Groups(this, topic() + "-", cluster));
  }

  /** Writes to the topic, and makes all its features act. */
  private void exercise() throws Exception {
    awaitOffsetsAtAllNodes();
    List<Row> shuffled = new ArrayList<>(drawn.rows());
    Collections.shuffle(shuffled, random);
    for (Row row : shuffled) {
      writeSome(someModel());
      row.act(this);
    }
    for (Model model : models) {
      writeSome(model);
      writeSome(model);
    }
    for (Row row : drawn.rows()) {
      row.finish(this);
    }
  }

  private void check(Groups groups) throws Exception {
    awaitRecords();
    for (Model model : models) {
      checkReads(model);
    }
    if (models.get(0).hasHistory()) {
      new Tiers(this).check(someModel());
    }
    if (has(Row.FILTERS)) {
      new Filters(this).check();
    }
    groups.check();
    checkFindings();
    if (has(Row.QUEUES)) {
      new Queues(this, topic() + (link == null ? "-" : "-copied-")).check();
    }
  }

  private void checkFindings() {
    findings.checkAll(admin, "topic " + topic(), client(writer.login), client(reader.login));
  }

  /** Checks the mirror as the topic itself would be checked, and ends the link. */
  private void moveToStandby() throws Exception {
    Cluster source = cluster;
    KafkaClient ofSource = bystander;
    checkFindings();
    connectTo(standby);
    awaitOffsetsAtAllNodes();
    for (Row row : drawn.rows()) {
      row.onMirror(this);
    }
    check(new Groups(this, topic() + "-copied-", source));
    link.end(ofSource);
    link = null;
  }

  void createLink() throws Exception {
    link = new Link(this, standby);
  }

  /** The link, while it copies the topic. */
  Optional<Link> link() {
    return Optional.ofNullable(link);
  }

  /** Whether the topic was a mirror, and is this cluster's now. */
  boolean isPromoted() {
    return cluster == standby && link == null;
  }

  /** Writes some records; in a transaction every other time, if the case has transactions. */
  void writeSome(Model model) throws Exception {
    if (has(Row.TRANSACTIONS) && random.nextBoolean()) {
      commit(model, messages.some());
    } else {
      write(model, messages.some());
    }
  }

  void write(Model model, List<Message> some) throws Exception {
    long offset = writer.write(model.partition(), some).orElse(model.end());
    written(model, offset, some, Outcome.PLAIN);
  }

  /** Commits a transaction of the writer; of a Kafka client, if the writer's way has none. */
  void commit(Model model, List<Message> some) throws Exception {
    Client client = drawn.writer().can(Can.COMMIT) ? writer : bystander;
    written(model, client.commit(model.partition(), some), some, Outcome.COMMITTED);
  }

  /** Lets a Kafka client write a transaction that it aborts or leaves open. */
  void interfere(Model model, Outcome outcome) throws Exception {
    List<Message> some = messages.some();
    long offset = bystander.begin(model.partition(), some);
    if (outcome == Outcome.ABORTED) {
      bystander.abort();
    }
    written(model, offset, some, outcome);
  }

  private void written(Model model, long offset, List<Message> some, Outcome outcome) {
    assertThat(offset).as("the offset of a write, %s", outcome).isEqualTo(model.end());
    model.append(some, outcome);
    if (outcome != Outcome.PLAIN) {
      // The marker follows the answer.
      awaitOffsets(admin);
    }
  }

  /** Closes the active segment with two records, the second of which begins the next one. */
  void roll(Model model, UnaryOperator<Message> second) throws Exception {
    write(model, List.of(messages.filler(SEGMENT_BYTES / 2)));
    write(model, List.of(second.apply(messages.filler(SEGMENT_BYTES / 2))));
  }

  /** Requires that the topic refuses this record of the writer. */
  void refuse(Message message, ErrorCode error) {
    int partition = someModel().partition();
    assertRefused(() -> writer.write(partition, List.of(message)), error);
    findings.expect("topic " + topic(), Kind.RECORDS_REFUSED);
  }

  static void assertRefused(Step step, ErrorCode error) {
    Throwable thrown = catchThrowable(step::run);
    assertThat(thrown).as("a refusal with %s", error).isNotNull();
    StringBuilder names = new StringBuilder();
    for (Throwable each = thrown; each != null; each = each.getCause()) {
      names.append(each instanceof StreamException ours ? ours.code() : each.getMessage());
      names.append(each instanceof ApiException ? " " + Errors.forException(each) : " ");
    }
    assertThat(names).contains(error.name());
  }

  private void awaitOffsetsAtAllNodes() {
    for (int node = 1; node <= Cluster.SIZE; node++) {
      awaitOffsets(cluster.admin(node));
    }
  }

  /** Waits until a node describes the partitions with the model's offsets. */
  void awaitOffsets(Login at) {
    eventually(
        () -> {
          List<JsonObject> described = describe(at);
          for (Model model : models) {
            JsonObject partition = described.get(model.partition());
            assertThat(Stream.of("startOffset", "lastStableOffset", "endOffset"))
                .as("the offsets in %s", partition)
                .allMatch(partition::containsKey)
                .map(name -> Http.number(partition, name))
                .containsExactly(model.start(), model.end(true), model.end());
          }
        });
  }

  int leader(Cluster in, Model model) throws IOException {
    return describe(in.admin(1)).get(model.partition()).getInteger("leader");
  }

  private List<JsonObject> describe(Login at) throws IOException {
    return Http.objects(at.http().get("/v1/topics/" + topic()), "partitions");
  }

  /** Waits until the work in the background has left the records that the model has. */
  void awaitRecords() {
    awaitRecords(admin);
  }

  void awaitRecords(Login at) {
    awaitOffsets(at);
    for (Model model : models) {
      Read all = new Read(model.partition(), -1, 0, false);
      eventually(
          () ->
              assertThat(new RequestClient(this, at).read(all))
                  .as("the stored records")
                  .isEqualTo(model.read(0, false)));
    }
  }

  /** Repeats a check until it passes, with a deadline. */
  static void eventually(Step check) {
    Await.until(
        () -> {
          try {
            check.run();
            return check;
          } catch (AssertionError notYet) {
            throw new IllegalStateException(notYet.getMessage());
          }
        });
  }

  private void checkReads(Model model) throws Exception {
    boolean committed = random.nextBoolean();
    checkRead(new Read(model.partition(), -1, 0, committed));
    checkRead(new Read(model.partition(), between(model.start(), model.end(true)), 0, !committed));
    if (drawn.reader().can(Can.READ_LAST)) {
      Read last = new Read(model.partition(), -1, 1 + random.nextInt(8), random.nextBoolean());
      // A server that is short of time counts offsets instead of records.
      eventually(() -> checkLast(model, last));
    }
  }

  private void checkLast(Model model, Read last) throws Exception {
    List<Stored> all = model.read(0, last.committed());
    List<Stored> got = reader.read(last);
    // In a compacted batch it may start earlier.
    int count = Math.max(last.last(), model.isCompacted() ? got.size() : 0);
    assertThat(got)
        .as("%s", last)
        .isEqualTo(all.subList(Math.max(0, all.size() - count), all.size()));
  }

  void checkRead(Read read) throws Exception {
    assertThat(reader.read(read))
        .as("%s", read)
        .isEqualTo(model(read.partition()).read(read.offset(), read.committed()));
  }

  /** Gives the topic a setting with which it is created. */
  void set(Setting<?> setting, Object value) {
    settings.put(setting.name(), value.toString());
  }

  /** The value that {@link #set} has given a setting. */
  Optional<String> given(Setting<?> setting) {
    return Optional.ofNullable(settings.get(setting.name()));
  }

  /** Deletes the records before an offset, once a link has copied them. */
  void deleteBefore(Model model, long offset) throws Exception {
    link().ifPresent(Link::awaitCopied);
    model.deleteBefore(offset);
    RecordsToDelete before = RecordsToDelete.beforeOffset(offset);
    cluster.kafka().deleteRecords(Map.of(partition(model), before)).all().get();
  }

  /** Allows a user operations on all that is named after the topic. */
  void allow(Login login, ResourceType type, AclOperation... operations) throws Exception {
    ResourcePattern named = new ResourcePattern(type, topic(), PatternType.PREFIXED);
    List<AclBinding> acls =
        Stream.of(operations)
            .map(
                operation ->
                    new AccessControlEntry(
                        "User:" + login.user(), "*", operation, AclPermissionType.ALLOW))
            .map(entry -> new AclBinding(named, entry))
            .toList();
    cluster.kafka().createAcls(acls).all().get();
  }

  /** Changes a setting of the topic that exists, and waits until all nodes have it. */
  void alter(Setting<?> setting, Object value) throws IOException {
    JsonObject change = JsonObject.of("settings", JsonObject.of(setting.name(), value.toString()));
    admin.http().call("PATCH", "/v1/topics/" + topic(), change);
    for (int node = 1; node <= Cluster.SIZE; node++) {
      Http http = cluster.admin(node).http();
      eventually(
          () ->
              assertThat(
                      http.get("/v1/topics/" + topic())
                          .getJsonObject("settings")
                          .getJsonObject(setting.name())
                          .getString("value"))
                  .isEqualTo(value.toString()));
    }
  }

  void replicate(int count) {
    replicas = count;
  }

  void compressInProducers(String type) {
    producerCompression = type;
  }

  Login newUser(String role) throws Exception {
    return cluster.newUser(userName(role), someNode());
  }

  private String userName(String role) {
    return topic() + "-" + role;
  }

  /** The subject under which {@code why} knows a user. */
  static String client(Login login) {
    return "client " + login.user();
  }

  int someNode() {
    return 1 + random.nextInt(Cluster.SIZE);
  }

  Model someModel() {
    return models.get(random.nextInt(PARTITIONS));
  }

  /** A drawn offset; both bounds are inclusive. */
  long between(long first, long last) {
    return first + random.nextLong(last - first + 1);
  }

  @SafeVarargs
  final <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  boolean has(Row row) {
    return drawn.rows().contains(row);
  }

  Case drawn() {
    return drawn;
  }

  /** The name of the topic, with which those of its users and groups begin. */
  String topic() {
    return "s%sc%02d".formatted(drawn.seed(), drawn.number());
  }

  List<TopicPartition> partitions() {
    return models.stream().map(this::partition).toList();
  }

  TopicPartition partition(Model model) {
    return new TopicPartition(topic(), model.partition());
  }

  List<Model> models() {
    return models;
  }

  Model model(int partition) {
    return models.get(partition);
  }

  Messages messages() {
    return messages;
  }

  Findings findings() {
    return findings;
  }

  Cluster cluster() {
    return cluster;
  }

  Login admin() {
    return admin;
  }

  Client writer() {
    return writer;
  }

  Client reader() {
    return reader;
  }

  Client bystander() {
    return bystander;
  }

  String producerCompression() {
    return producerCompression;
  }

  @Override
  public void close() {
    clients.forEach(Client::close);
  }
}
