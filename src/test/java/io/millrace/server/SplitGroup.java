package io.millrace.server;

import static io.millrace.server.SplitSituation.CHILD_FREED;
import static io.millrace.server.SplitSituation.FAMILY_REBALANCED;
import static io.millrace.server.SplitSituation.FAMILY_REBALANCED_WITHOUT_COMMITS;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProcessOptions;
import io.millrace.client.RebalanceListener;
import io.millrace.client.Subscription;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.TopicSplits.Boundary;
import io.millrace.server.KeyedRecords.Delivery;
import io.millrace.server.KeyedRecords.Written;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A group of Java consumers in a {@link SplitWorld}, whose members join, leave and crash. One that
 * commits starts at the end, and works on several partitions at once. One that never commits starts
 * at the beginning after each rebalance.
 */
final class SplitGroup implements SplitWorld.Reader {
  private static final int MAX_MEMBERS = 4;

  private final SplitWorld split;
  private final OperatorWorld world;
  private final boolean commits;
  private final String assignor;
  private final List<Member> members = new ArrayList<>();
  private final List<Delivery> deliveries = new ArrayList<>();
  private int joins;
  private boolean isSlow;

  SplitGroup(SplitWorld split, boolean commits) {
    this.split = split;
    this.world = split.world;
    this.commits = commits;
    this.assignor = world.pick(List.of("uniform", "range"));
    members.add(new Member());
  }

  /** Lets the handlers fall behind the writers, or catch up. */
  void setSlow(boolean slow) {
    isSlow = slow;
  }

  void changeMembers() {
    if (members.size() == 1 || (members.size() < MAX_MEMBERS && world.random().nextInt(3) > 0)) {
      members.add(new Member());
      return;
    }
    Member member = members.remove(world.random().nextInt(members.size()));
    boolean crashes = !split.isCalm && world.random().nextInt(3) == 0;
    world.note("member %s of %s %s", member.number, this, crashes ? "crashes" : "leaves");
    if (crashes) {
      member.machine.die();
    }
    member.consumer.close();
  }

  void fill() {
    while (members.size() < MAX_MEMBERS) {
      members.add(new Member());
    }
  }

  /** Whether all members have partitions. */
  boolean isSpread() {
    return members.stream().noneMatch(member -> member.owned.isEmpty());
  }

  ClientMachine anyMachine() {
    return world.pick(members).machine;
  }

  @Override
  public Optional<Written> firstMissing() {
    return split.records.firstMissing(deliveries, any -> true);
  }

  @Override
  public void check() {
    if (!commits) {
      deliveries.stream()
          .collect(Collectors.groupingBy(Delivery::member))
          .values()
          .forEach(own -> split.records.requireOrder(toString(), own, any -> true));
      return;
    }
    if (split.isCalm) {
      split.records.requireOnce(toString(), deliveries);
    }
    split.records.requireOrder(toString(), deliveries, any -> true);
  }

  @Override
  public void close() {
    members.forEach(member -> member.consumer.close());
  }

  @Override
  public String toString() {
    return commits ? "the group that commits" : "the group without commits";
  }

  private final class Member implements RebalanceListener {
    private final int number = joins++;
    private final ClientMachine machine = new ClientMachine(world);
    private final Set<TopicPartition> owned = new HashSet<>();
    private final Consumer consumer;
    private int assignment;

    Member() {
      world.note("member %s of %s joins", number, SplitGroup.this);
      Map<String, String> settings =
          Map.of(
              "group.id",
              commits ? "committing" : "uncommitted",
              "group.remote.assignor",
              assignor,
              "enable.auto.commit",
              Boolean.toString(commits),
              "auto.commit.interval.ms",
              "200",
              "auto.offset.reset",
              commits ? "latest" : "earliest",
              "fetch.max.records",
              world.pick(List.of("10", "1000")));
      consumer = split.clients.consumer(machine.settings(settings), machine);
      consumer.rebalanceListener(this);
      consumer.exceptionHandler(failure -> world.note("member %s: %s", number, failure));
      if (commits) {
        consumer.process(
            new ProcessOptions().concurrency(1 + world.random().nextInt(3)), this::process);
      } else {
        consumer.handler(read -> onHandled(read, assignment));
      }
      consumer.subscribe(Subscription.topics(SplitWorld.TOPIC.value()));
    }

    private Future<Void> process(ConsumerRecord read) {
      Promise<Void> done = Promise.promise();
      int during = assignment;
      world.after(
          world.random().nextInt(isSlow ? 60 : 3),
          () -> {
            onHandled(read, during);
            done.complete();
          });
      return done.future();
    }

    private void onHandled(ConsumerRecord read, int during) {
      if (!machine.isDead()) {
        deliveries.add(new Delivery(split.records.find(read), number, during));
      }
    }

    @Override
    public void onAssigned(Map<TopicPartition, Long> positions) {
      world.note("member %s of %s gets %s", number, SplitGroup.this, positions);
      assignment++;
      owned.addAll(positions.keySet());
      for (TopicPartition child : positions.keySet()) {
        for (Boundary boundary : split.topic().splits().ancestorsOf(child.partition())) {
          TopicPartition ancestor = new TopicPartition(child.topic(), boundary.partition());
          split.reach(
              commits ? FAMILY_REBALANCED : FAMILY_REBALANCED_WITHOUT_COMMITS,
              positions.getOrDefault(ancestor, Long.MAX_VALUE) < boundary.offset());
          split.reach(CHILD_FREED, boundary.offset() > 0 && isOwnedByAnother(ancestor));
        }
      }
    }

    private boolean isOwnedByAnother(TopicPartition partition) {
      return members.stream().anyMatch(other -> other != this && other.owned.contains(partition));
    }

    @Override
    public void onPartitionsRevoked(Set<TopicPartition> partitions) {
      world.note("member %s of %s gives up %s", number, SplitGroup.this, partitions);
      owned.removeAll(partitions);
    }

    @Override
    public void onLost(Set<TopicPartition> partitions) {
      world.note("member %s of %s loses %s", number, SplitGroup.this, partitions);
      owned.removeAll(partitions);
    }
  }
}
