package io.millrace.stories;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.stories.Application.Commits;
import io.millrace.stories.Application.Settings;
import io.millrace.stories.Application.Start;
import io.millrace.stories.Application.Stop;
import io.millrace.testing.Await;
import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A sequence of an application's calls and of events around it, which a seed gives. The steps do
 * not depend on what the application gets, so a seed repeats them, though not their timing.
 */
final class Story {
  private static final int ALL = 1_000_000;

  private interface Step {
    void run() throws Exception;
  }

  private final World world;
  private final NodeApplications node;
  private final String name;
  private final Random random;
  private final Settings settings;
  private final Oracle oracle;
  private final StoryTopics topics;
  private final boolean isPattern;
  private final boolean hasCondition;
  private final boolean splits;
  private final List<String> wanted = new ArrayList<>();
  private Link link;
  private Application application;
  private boolean isOffline;
  private boolean isRunning;

  /** Whether the present subscription may have lost a connection, or have had none. */
  private boolean isDisturbed;

  /** False while the application wants a topic that no accepted subscription has named. */
  private boolean isKnown;

  /**
   * @param node null for the Java client
   */
  Story(World world, NodeApplications node, long seed) {
    this.world = world;
    this.node = node;
    this.name = "s" + seed;
    this.random = Seeds.random(seed);
    this.settings = drawSettings();
    boolean isTable = settings.start() == Start.TABLE;
    if (isMember()) {
      this.oracle = new GroupOracle(settings, node != null, world::clockMs);
    } else {
      this.oracle = isTable ? new TableOracle() : new StreamOracle(settings);
    }
    this.topics = new StoryTopics(world, oracle, random, settings.timestampMs());
    this.isPattern = !isTable && !settings.savesPositions() && chance(4);
    this.hasCondition = !isMember() && settings.start() != Start.COUNT && random.nextBoolean();
    this.splits = chance(3);
  }

  private Settings drawSettings() {
    int kind = random.nextInt(4);
    boolean isMember = kind < 2;
    Start start =
        kind == 3
            ? Start.TABLE
            : pick(
                List.of(
                    Start.DEFAULT,
                    Start.DEFAULT,
                    Start.DEFAULT,
                    Start.EARLIEST,
                    Start.TIMESTAMP,
                    Start.COUNT));
    // Java's offsets cannot start a table.
    boolean savesPositions = chance(4) && !isMember && (start != Start.TABLE || node != null);
    return new Settings(
        start,
        System.currentTimeMillis() - 60_000,
        isMember ? name : null,
        pick(List.of(Commits.values())),
        chance(3) && isMember,
        savesPositions,
        pick(List.of(1, 3, 1_000)));
  }

  private boolean chance(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private boolean isMember() {
    return settings.group() != null;
  }

  private boolean isTable() {
    return settings.start() == Start.TABLE;
  }

  private void tellGroup(Consumer<GroupOracle> event) {
    if (oracle instanceof GroupOracle group) {
      oracle.change(() -> event.accept(group));
    }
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
        if (application != null) {
          link.restore();
          application.close();
          link.close();
        }
      }
      return Optional.empty();
    } catch (Exception | AssertionError e) {
      return Optional.of("story %s: %s%n%s%n".formatted(name.substring(1), e, oracle.transcript()));
    }
  }

  private void begin() throws Exception {
    oracle.note(settings + (isPattern ? " by pattern" : ""));
    link = world.link(node == null ? Listener.TCP : Listener.HTTP);
    application =
        node == null
            ? new JavaApplication(world.vertx, link.address(), settings, oracle)
            : node.open(link.address(), settings, oracle);
    wanted.add(name + "-a");
    if (!isMember() || isPattern || !chance(4)) {
      topics.create(name + "-a");
    }
    changeCondition();
    if (!chance(4)) {
      subscribe();
    }
  }

  private void chapter() throws Exception {
    for (int left = 1 + random.nextInt(6); left > 0; left--) {
      pick(possibleSteps()).run();
      oracle.check();
    }
  }

  /** The steps that can come next. A step that is listed twice is twice as likely. */
  private List<Step> possibleSteps() {
    List<Step> steps = new ArrayList<>();
    if (!oracle.topics.isEmpty()) {
      steps.addAll(List.of(this::write, this::write));
    }
    if (!isTable() && !settings.savesPositions()) {
      steps.addAll(List.of(this::changeTopics, this::changeTopics));
    }
    steps.add(isOffline ? this::goOnline : this::loseConnection);
    if (isRunning) {
      steps.addAll(
          List.of(this::take, this::take, this::catchUp, this::stop, this::restart, this::restart));
    } else {
      steps.addAll(List.of(this::subscribe, this::subscribe, this::subscribe, this::removeData));
    }
    if (isRunning && isMember() && settings.commits() == Commits.BY_HAND) {
      steps.addAll(List.of(this::commit, this::commit, this::commit));
    }
    return steps;
  }

  private void pass(World.Event event) {
    if (event == World.Event.MINUTE) {
      oracle.note("a minute passes");
      tellGroup(GroupOracle::beforeMinute);
    } else {
      oracle.note("the node restarts");
      disturb();
    }
    world.endChapter();
  }

  /** A last record in each partition shows anything wrong that precedes it. */
  private void end() throws Exception {
    while (!isRunning) {
      for (String topic : wanted) {
        if (!topics.exists(topic)) {
          topics.create(topic);
        }
      }
      subscribe();
    }
    for (Log log : isTable() ? List.<Log>of() : oracle.logs()) {
      topics.write(topics.draw(List.of(log), 1));
    }
    catchUp();
    stop();
  }

  /** Writes to one partition, so that others stay quiet, or to all of a topic. */
  private void write() throws Exception {
    List<Log> all = oracle.topics.get(pick(List.copyOf(oracle.topics.keySet())));
    boolean isOwn = random.nextBoolean() && !isOffline;
    oracle.note(isOwn ? "the application sends" : "others send");
    List<Written> records =
        topics.draw(isTable() || chance(2) ? all : List.of(pick(all)), 1 + random.nextInt(5));
    if (isOwn) {
      application.send(records);
    } else {
      topics.write(records);
    }
  }

  private void changeTopics() throws Exception {
    String topic = name + pick(List.of("-a", "-b"));
    if (!topics.exists(topic)) {
      topics.create(topic);
    } else if (topics.partitionsOf(topic) > 2) {
      write();
    } else if (splits) {
      topics.split(topic);
    } else {
      topics.addPartition(topic);
    }
  }

  private void removeData() throws Exception {
    if (oracle.topics.isEmpty()) {
      return;
    }
    Log log = pick(oracle.logs());
    // Positions do not tell a topic from another of its name.
    if (chance(2) && !settings.savesPositions()) {
      topics.recreate(log.topic);
    } else if (!isTable()) {
      topics.deleteRecords(log);
    }
  }

  private void disturb() {
    isDisturbed = true;
    if (isRunning) {
      tellGroup(GroupOracle::beforeLoss);
    }
  }

  private void loseConnection() {
    isOffline = random.nextBoolean();
    oracle.note(isOffline ? "the link goes down" : "the connection is lost");
    disturb();
    link.cut(isOffline);
  }

  private void goOnline() {
    if (isOffline) {
      oracle.note("the link is back");
      link.restore();
      isOffline = false;
    }
  }

  private void changeCondition() {
    if (!hasCondition || (isKnown && isTable() && settings.savesPositions())) {
      return;
    }
    Condition next =
        isTable() && !chance(3)
            ? Condition.ofKeys(
                StoryTopics.KEYS.stream().filter(key -> key.equals("k0") || !chance(3)).toList())
            : Condition.ofValues(pick(List.of('b', 'c')));
    oracle.change(() -> oracle.onCondition(next));
  }

  /**
   * Subscribes. It waits for the answer where the start depends on the time of that. Otherwise the
   * next step may come before the connection, or before the subscription has begun.
   */
  private void subscribe() throws Exception {
    String second = name + "-b";
    boolean mayAdd = !isTable() && !settings.savesPositions() && !wanted.contains(second);
    if (chance(3) && mayAdd && !isPattern && (isMember() || topics.exists(second))) {
      wanted.add(second);
      isKnown = false;
    }
    if (chance(2)) {
      changeCondition();
    }
    boolean waits = chance(2) || isMember() || !(isKnown || isTable());
    if (isMember() && isKnown && chance(5) && (settings.isStatic() || !isOffline)) {
      beginSubscription();
      oracle.note("it gives up at once");
      endSubscription(false);
    }
    if (waits) {
      goOnline();
    }
    beginSubscription();
    if (waits) {
      awaitSubscription();
    } else {
      isKnown = true;
    }
  }

  private void beginSubscription() throws Exception {
    List<String> names = List.copyOf(isPattern ? oracle.topics.keySet() : wanted);
    Application.Wish wish =
        new Application.Wish(names, isPattern ? name + "-." : null, oracle.condition.where());
    int allowed = pick(List.of(0, 2, ALL));
    oracle.note("subscribe to " + wish + ", taking " + allowed);
    oracle.change(() -> oracle.onSubscribing(names, isPattern));
    application.allow(allowed);
    application.subscribe(wish);
    isRunning = true;
    isDisturbed = isOffline;
  }

  private void awaitSubscription() throws Exception {
    String refusal = application.awaitReady();
    oracle.note("  it has begun, or is refused with " + refusal);
    isKnown = wanted.stream().allMatch(topics::exists);
    assertThat(refusal).isEqualTo(isKnown ? null : "UNKNOWN_TOPIC_OR_PARTITION");
    if (!isKnown) {
      endSubscription(false);
    } else if (isMember()) {
      long partitions =
          oracle.logs().stream().filter(log -> isPattern || wanted.contains(log.topic)).count();
      Await.until("it gets all partitions", () -> application.partitions() == partitions);
      tellGroup(GroupOracle::onAssigned);
    }
  }

  /** Takes a few records, and stays with the last. */
  private void take() throws Exception {
    int records = 1 + random.nextInt(3);
    oracle.note("take " + records);
    if (chance(4)) {
      oracle.note("  its callback throws once");
      application.failOnce();
    }
    int enough = oracle.recordsGot() + records;
    application.allow(records);
    oracle.await(() -> isOffline || oracle.recordsGot() >= enough);
  }

  private void catchUp() throws Exception {
    goOnline();
    oracle.note("catch up");
    application.allow(ALL);
    oracle.await(() -> false);
  }

  /** Commits the last record alone, as a loop that commits each record does. */
  private void commit() throws Exception {
    goOnline();
    take();
    GroupOracle group = (GroupOracle) oracle;
    Log log;
    int offset;
    synchronized (oracle) {
      log = group.lastLog();
      offset = log == null ? -1 : group.lastOffsetIn(log) + 1;
    }
    if (log != null) {
      oracle.note("commit " + log + "@" + offset);
      boolean isConfirmed = application.commit(log.topic, log.partition, offset);
      assertThat(isConfirmed || isDisturbed).as("the commit is confirmed").isTrue();
      oracle.change(() -> group.onCommit(log, offset, isConfirmed));
    }
  }

  private void restart() throws Exception {
    stop();
    subscribe();
  }

  private void stop() throws Exception {
    if (isMember() && isDisturbed && !settings.isStatic()) {
      // Without a connection it cannot leave, and its successor would wait for its session's end.
      topics.write(topics.draw(oracle.topics.get(wanted.get(0)), 1));
      catchUp();
    }
    endSubscription(!isDisturbed);
  }

  private void endSubscription(boolean isClean) throws Exception {
    Stop drawn = pick(List.of(Stop.values()));
    // A member that finishes waits for its last commit, and so for a connection.
    Stop way = drawn == Stop.FINISH && isOffline && isMember() ? Stop.CLOSE_READER : drawn;
    oracle.note("stop by " + way);
    application.stop(way);
    isRunning = false;
    if (isMember() && (isClean || !settings.isStatic())) {
      Await.until("the member has left", () -> world.admin.describeGroup(name).members().isEmpty());
    }
    tellGroup(group -> group.onStopped(isClean, way == Stop.FINISH));
    oracle.check();
  }
}
