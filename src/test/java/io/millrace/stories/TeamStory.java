package io.millrace.stories;

import io.millrace.client.ProducerRecord;
import io.millrace.endpoint.Listener;
import io.millrace.model.TopicName;
import io.millrace.stories.Instance.Kind;
import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A story of a service whose instances come and go while records are written: through rebalances,
 * on a queue, or with offsets that it stores itself. A deployment may widen its condition.
 */
final class TeamStory {
  private static final int MAX_INSTANCES = 3;

  /** The conditions of a service's releases, each wider than the last. */
  private static final List<Condition> CONDITIONS =
      List.of(
          new Condition("value LIKE 'a%'", record -> record.value().startsWith("a")),
          Condition.ofValues('b'),
          Condition.NONE);

  private interface Step {
    void run() throws Exception;
  }

  private record Running(String name, Instance instance, int release) {}

  private final World world;
  private final NodeApplications node;
  private final String topic;
  private final Random random;
  private final Kind kind;
  private final TeamOracle oracle;
  private final boolean hasFailures;
  private final Set<String> failed = ConcurrentHashMap.newKeySet();
  private final List<Running> running = new ArrayList<>();
  private final List<CompletableFuture<?>> writes = new ArrayList<>();
  private final List<Link> links = new ArrayList<>();
  private int release;
  private int startedCount;
  private int writtenCount;

  /**
   * @param node null for the Java client
   */
  TeamStory(World world, NodeApplications node, long seed) {
    this.world = world;
    this.node = node;
    this.topic = "s" + seed;
    this.random = Seeds.random(seed);
    this.kind = pick(List.of(Kind.GROUP, Kind.GROUP, Kind.OWN_OFFSETS, Kind.QUEUE));
    this.oracle = new TeamOracle(kind != Kind.QUEUE);
    boolean hasConditions = kind == Kind.GROUP && random.nextBoolean();
    this.release = hasConditions ? 0 : CONDITIONS.size() - 1;
    // A loop that throws leaves its group, which beside an old release is a rollback.
    this.hasFailures = !hasConditions || node == null;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Runs the story; returns its steps and what went wrong, if anything did. */
  Optional<String> run() {
    try {
      try {
        begin();
        for (World.Event event : world.events()) {
          chapter();
          pass(event);
        }
        chapter();
        end();
      } finally {
        world.endStory();
        for (Running each : running) {
          each.instance().close();
        }
        links.forEach(Link::close);
      }
      return Optional.empty();
    } catch (Exception | AssertionError e) {
      return Optional.of(
          "story %s: %s%n%s%n".formatted(topic.substring(1), e, oracle.transcript()));
    }
  }

  private void begin() throws Exception {
    int partitions = 1 + random.nextInt(4);
    oracle.note(kind + " with " + partitions + " partitions");
    for (int partition = 0; partition < partitions; partition++) {
      oracle.logs.add(new Log(topic, partition));
    }
    oracle.change(() -> oracle.owed = oracle.allowed = CONDITIONS.get(release));
    world.admin.createTopic(new TopicName(topic), partitions, Map.of(), false);
    join(release);
  }

  private void chapter() throws Exception {
    for (int left = 3 + random.nextInt(6); left > 0; left--) {
      pick(possibleSteps()).run();
      oracle.check();
    }
  }

  /** The steps that can come next. A step that is listed twice is twice as likely. */
  private List<Step> possibleSteps() {
    List<Step> steps = new ArrayList<>(List.of(this::write, this::write));
    if (running.size() < (kind == Kind.OWN_OFFSETS ? 1 : MAX_INSTANCES)) {
      // An instance of an old release can still be started while another one runs.
      steps.add(
          () ->
              join(
                  running.isEmpty() || random.nextBoolean()
                      ? release
                      : running.getFirst().release()));
      steps.add(release < CONDITIONS.size() - 1 ? this::deploy : () -> join(release));
    }
    if (!running.isEmpty()) {
      steps.addAll(List.of(this::leave, this::handleSome, this::handleSome));
    }
    return steps;
  }

  /** Does not wait, so that the next step meets records that are under way. */
  private void write() throws InterruptedException {
    for (int left = 1 + random.nextInt(12); left > 0; left--) {
      boolean fails = random.nextInt(8) == 0 && hasFailures;
      String value =
          "%s%04d%s".formatted("abc".charAt(random.nextInt(3)), writtenCount, fails ? "!" : "");
      int partition = pick(oracle.logs).partition;
      oracle.onWriting(new Written(topic, partition, null, value, 0, writtenCount++));
      writes.add(
          world.producer.send(ProducerRecord.ofText(topic, null, value).withPartition(partition)));
    }
  }

  private void join(int itsRelease) throws Exception {
    String name = "i" + ++startedCount;
    String where = CONDITIONS.get(itsRelease).where();
    Instance.Role role = new Instance.Role(name, kind, topic, where, oracle.offsets());
    oracle.note("join " + role);
    // JavaScript chooses among its addresses at random, so the others work only once it has joined.
    List<Link> others = node == null ? List.of() : world.linksToOthers();
    links.addAll(others);
    others.forEach(link -> link.cut(true));
    List<String> addresses = new ArrayList<>(List.of(world.firstAddress(Listener.HTTP)));
    others.forEach(link -> addresses.add(link.address()));
    Instance instance =
        node == null
            ? new JavaInstance(world, world.firstAddress(Listener.TCP), role, oracle, failed)
            : node.openInstance(addresses, role, oracle);
    running.add(new Running(name, instance, itsRelease));
    instance.awaitJoined();
    others.forEach(Link::restore);
  }

  /** Starts the first instance of the next release. */
  private void deploy() throws Exception {
    release++;
    oracle.change(() -> oracle.allowed = CONDITIONS.get(release));
    join(release);
    oracle.change(() -> oracle.owed = oracle.allowed);
  }

  /** Ends any instance but the last one of its release beside an older one, which is a rollback. */
  private void leave() throws Exception {
    Running drawn = pick(running);
    boolean isLast =
        running.stream().filter(each -> each.release() == drawn.release()).count() == 1;
    Running leaving =
        isLast
            ? running.stream().min(Comparator.comparingInt(Running::release)).orElseThrow()
            : drawn;
    oracle.note(leaving.name() + " leaves");
    leaving.instance().leave();
    running.remove(leaving);
  }

  private void handleSome() throws InterruptedException {
    int enough = oracle.handledCount() + 1 + random.nextInt(3);
    oracle.note("wait for a few records");
    oracle.await(() -> oracle.handledCount() >= enough);
  }

  private void pass(World.Event event) throws Exception {
    writes.forEach(CompletableFuture::join);
    oracle.note("event " + event);
    oracle.change(() -> oracle.mayRepeat |= event == World.Event.RESTART);
    world.endChapter();
    for (Running each : running) {
      each.instance().awaitJoined();
    }
  }

  private void end() throws Exception {
    if (running.isEmpty()) {
      join(release);
    }
    write();
    oracle.note("catch up");
    oracle.await(() -> false);
    while (!running.isEmpty()) {
      leave();
    }
    oracle.check();
  }
}
