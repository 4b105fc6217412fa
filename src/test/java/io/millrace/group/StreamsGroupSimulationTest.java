package io.millrace.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.group.GroupReply.DescribedStreamsMember;
import io.millrace.model.group.GroupReply.StreamsDescribed;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.StreamsTask;
import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A Streams group whose clients come, go, are slow and lose answers, while topics are created and
 * the coordinator is loaded from its records again and again.
 *
 * <p>{@code OneActiveOwnerPerTask}: no two members process a task, as they see it. {@code
 * NoStandbyBesideActive}: no process has a task twice. {@code AllTasksAssigned}: left alone, the
 * group becomes stable, processes every task and has as many standby replicas as it can.
 */
class StreamsGroupSimulationTest {
  private static final int RUNS = Seeds.count(Seeds.sample(6, 40));
  private static final int STEPS = 200;
  private static final int SESSION_MS = 10_000;
  private static final int PARTITIONS = 5;

  @Test
  void shouldHaveOneOwnerAtAnyTimeAndConverge() {
    for (long seed = 1; seed <= RUNS; seed++) {
      Run run = new Run(seed);
      try {
        run.play();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + run.last(), e);
      }
    }
  }

  /** One run from one seed. */
  private static final class Run {
    private final SplittableRandom random;
    private final Coordination coordination;
    private final List<StreamsTestClient> members = new ArrayList<>();
    private final List<String> history = new ArrayList<>();
    private final int standbyReplicas;
    private int names;

    Run(long seed) {
      this.random = new SplittableRandom(seed);
      this.standbyReplicas = random.nextInt(3);
      this.coordination =
          new Coordination(
              Map.of(
                  "group.streams.session.timeout.ms", Integer.toString(SESSION_MS),
                  "group.streams.num.standby.replicas", Integer.toString(standbyReplicas),
                  "group.streams.initial.rebalance.delay.ms", random.nextBoolean() ? "0" : "700"));
    }

    String last() {
      return String.join(" | ", history.subList(Math.max(0, history.size() - 40), history.size()));
    }

    void play() {
      for (int step = 0; step < STEPS; step++) {
        act();
        checkOwners();
      }
      becomeQuiet();
      checkConverged();
    }

    private void act() {
      int choice = random.nextInt(100);
      if (choice < 12 || members.isEmpty()) {
        join();
        return;
      }
      StreamsTestClient some = members.get(random.nextInt(members.size()));
      if (choice < 55) {
        did("poll", some);
        some.poll();
      } else if (choice < 72) {
        did("give up", some);
        some.giveUp();
      } else if (choice < 82) {
        did("advance");
        coordination.advance(random.nextInt(1_500));
      } else if (choice < 86) {
        did("leave", some);
        some.leave();
        members.remove(some);
      } else if (choice < 88) {
        did("die", some);
        members.remove(some);
      } else if (choice < 92) {
        did("lose", some);
        some.loseNextReply();
      } else if (choice < 94) {
        createSource();
      } else {
        reload();
      }
    }

    private void did(String what, StreamsTestClient member) {
      did(what + " " + member.memberId());
    }

    private void did(String what) {
      history.add(what);
    }

    private void join() {
      if (members.size() < 6) {
        String processId = "p" + random.nextInt(3);
        did("join " + processId);
        members.add(new StreamsTestClient(coordination, "m" + ++names, processId));
      }
    }

    private void createSource() {
      if (coordination.image().topic(StreamsTestClient.SOURCE).isEmpty()) {
        did("create");
        coordination.createTopic(StreamsTestClient.SOURCE.value(), PARTITIONS);
      }
    }

    private void reload() {
      did("reload");
      if (random.nextBoolean()) {
        coordination.reload();
      } else {
        coordination.compactAndReload();
      }
      members.forEach(StreamsTestClient::reconnect);
    }

    private StreamsDescribed describe() {
      return coordination.ask(new GroupRequest.DescribeStreams(StreamsTestClient.GROUP));
    }

    private void checkOwners() {
      Set<String> inGroup =
          describe().members().stream()
              .map(DescribedStreamsMember::memberId)
              .collect(Collectors.toSet());
      Map<StreamsTask, String> owners = new HashMap<>();
      Map<String, Set<StreamsTask>> byProcess = new HashMap<>();
      for (StreamsTestClient member : members) {
        if (!inGroup.contains(member.memberId())) {
          continue;
        }
        for (StreamsTask task : member.active()) {
          assertThat(owners.put(task, member.memberId())).as("owner of %s", task).isNull();
        }
        Set<StreamsTask> tasks = new HashSet<>(member.active());
        tasks.addAll(member.standby());
        Set<StreamsTask> inProcess =
            byProcess.computeIfAbsent(member.processId(), id -> new HashSet<>());
        assertThat(tasks).as(member.processId()).allMatch(inProcess::add);
      }
    }

    /** Everybody lives and does what it is told; who died is noticed. */
    private void becomeQuiet() {
      did("quiet");
      createSource();
      for (int round = 0; round < 40; round++) {
        for (StreamsTestClient member : members) {
          member.poll();
          member.giveUp();
          checkOwners();
        }
        coordination.advance(SESSION_MS / 10);
      }
    }

    private void checkConverged() {
      if (members.isEmpty()) {
        return;
      }
      assertThat(describe().group().state()).isEqualTo(GroupState.STABLE);
      List<StreamsTask> active = new ArrayList<>();
      List<StreamsTask> standby = new ArrayList<>();
      for (StreamsTestClient member : members) {
        active.addAll(member.active());
        standby.addAll(member.standby());
      }
      assertThat(active)
          .containsExactlyInAnyOrderElementsOf(
              IntStream.range(0, 2 * PARTITIONS)
                  .mapToObj(i -> new StreamsTask(Integer.toString(i % 2), i / 2))
                  .toList());
      long processes = members.stream().map(StreamsTestClient::processId).distinct().count();
      assertThat(standby).hasSize(PARTITIONS * (int) Math.min(standbyReplicas, processes - 1));
      assertThat(standby).allMatch(task -> task.subtopologyId().equals("1"));
    }
  }
}
