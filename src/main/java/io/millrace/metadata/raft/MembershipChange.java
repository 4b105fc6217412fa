package io.millrace.metadata.raft;

import io.microraft.MembershipChangeMode;
import io.microraft.Ordered;
import io.microraft.exception.CannotReplicateException;
import io.microraft.exception.MismatchingRaftGroupMembersCommitIndexException;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.LeaderState;
import io.microraft.report.RaftGroupMembers;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A membership change of the metadata log in progress, one step of {@link MembershipPlan} at a
 * time.
 *
 * <p>Each change of voters follows a probe: an entry is appended, and a member counts as answering
 * only if it stores that entry. An earlier match index may be that of a member that has died since.
 *
 * <p>A leader does not remove itself: it hands over, and the change fails for its successor to
 * finish. Deposed with its own removal in its log, it would neither stand for election nor vote for
 * a member that lacks this entry.
 *
 * <p>Threading: the thread of Raft; {@link #done} completes there.
 */
final class MembershipChange {
  private static final Logger LOGGER = LoggerFactory.getLogger(MembershipChange.class);
  private static final long CHECK_INTERVAL_MS = 50;

  /** The time after a probe's commit from which members that lack it count as silent. */
  private static final long PROBE_GRACE_MS = 500;

  private final RaftNodeImpl node;
  private final RaftLink link;
  private final RaftLoop loop;
  private final Clock clock;
  private final MemberId self;
  private final LogMembers target;
  private final long stepTimeoutMs;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private long deadlineMs;

  /** A committed entry, and the time of its commit. */
  private record Probe(long index, long committedMs) {}

  MembershipChange(
      RaftReplica replica, Clock clock, MemberId self, LogMembers target, long stepTimeoutMs) {
    this.node = replica.node();
    this.link = replica.link();
    this.loop = replica.loop();
    this.clock = clock;
    this.self = self;
    this.target = target;
    this.stepTimeoutMs = stepTimeoutMs;
  }

  CompletionStage<Void> done() {
    return done;
  }

  void begin() {
    deadlineMs = clock.millis() + stepTimeoutMs;
    step();
  }

  private void step() {
    RaftGroupMembers committed = node.getCommittedMembers();
    LogMembers now = membersOf(committed);
    MembershipPlan.Next ifAllAnswer = plan(now, member -> true);
    if (!(ifAllAnswer instanceof MembershipPlan.Change change)) {
      done.complete(null);
    } else if (MembershipPlan.changesVoters(change, now)) {
      probe(now);
    } else {
      carryOut(change, committed.getLogIndex());
    }
  }

  private static LogMembers membersOf(RaftGroupMembers members) {
    return RaftMember.membersOf(members.getMembers(), members.getVotingMembers());
  }

  private MembershipPlan.Next plan(LogMembers now, Predicate<MemberId> answers) {
    return MembershipPlan.next(now, target, self, founders()::contains, answers);
  }

  private Set<MemberId> founders() {
    return RaftMember.idsOf(node.getInitialMembers().getMembers());
  }

  /** The members, and the founders that are to become voters without having been learners. */
  private List<MemberId> probed(LogMembers now) {
    return Stream.of(
            now.voters().stream(),
            now.learners().stream(),
            target.voters().stream().filter(founders()::contains))
        .flatMap(Function.identity())
        .distinct()
        .toList();
  }

  private void probe(LogMembers now) {
    CompletionStage<Ordered<Object>> appended = node.replicate(new RaftOperation.Barrier());
    appended.whenComplete(
        (ordered, error) -> {
          if (error == null) {
            probed(now).stream().filter(member -> !now.contains(member)).forEach(link::probe);
            Probe probe = new Probe(ordered.getCommitIndex(), clock.millis());
            loop.submit(() -> onProbe(probe));
          } else {
            onRefused(error);
          }
        });
  }

  private void onProbe(Probe probe) {
    RaftGroupMembers committed = node.getCommittedMembers();
    LogMembers now = membersOf(committed);
    Predicate<MemberId> answers = member -> hasAnswered(member, probe);
    long ageMs = clock.millis() - probe.committedMs();
    if (ageMs > TimeUnit.SECONDS.toMillis(node.getConfig().getLeaderHeartbeatTimeoutSecs())) {
      checkLater(this::step, waitingFor(plan(now, answers)));
      return;
    }
    MembershipPlan.Next next = plan(now, answers);
    if (next instanceof MembershipPlan.Change change
        && (ageMs >= PROBE_GRACE_MS || probed(now).stream().allMatch(answers))) {
      carryOut(change, committed.getLogIndex());
    } else {
      checkLater(() -> onProbe(probe), waitingFor(next));
    }
  }

  private static String waitingFor(MembershipPlan.Next next) {
    if (next instanceof MembershipPlan.AwaitCatchUp await) {
      return "member " + await.member() + " has not caught up yet";
    }
    return next instanceof MembershipPlan.AwaitMajority await
        ? "the next step would leave no majority while members " + await.silent() + " are silent"
        : "some members answer slowly";
  }

  private boolean hasAnswered(MemberId member, Probe probe) {
    if (member.equals(self)) {
      return true;
    }
    LeaderState leading = node.state().leaderState();
    FollowerState follower =
        leading == null ? null : leading.getFollowerStateOrNull(new RaftMember(member));
    return follower == null ? link.hasAnswered(member) : follower.matchIndex() >= probe.index();
  }

  private void carryOut(MembershipPlan.Change change, long membersIndex) {
    LOGGER.info("changing the members of the metadata log: {} {}", change.mode(), change.member());
    if (change.equals(new MembershipPlan.Change(self, MembershipChangeMode.REMOVE_MEMBER))) {
      new LeadershipHandover(node, loop)
          .run(() -> done.completeExceptionally(LogErrors.notLeader()));
      return;
    }
    CompletionStage<Ordered<RaftGroupMembers>> changed =
        node.changeMembership(new RaftMember(change.member()), change.mode(), membersIndex);
    changed.whenComplete(
        (ordered, error) -> {
          if (error == null) {
            loop.submit(this::begin);
          } else {
            onRefused(error);
          }
        });
  }

  private void onRefused(Throwable error) {
    if (error instanceof CannotReplicateException
        || error instanceof MismatchingRaftGroupMembersCommitIndexException) {
      checkLater(this::step, error.getMessage());
    } else if (error instanceof IllegalArgumentException
        || error instanceof IllegalStateException) {
      done.completeExceptionally(
          new StreamException(
              ErrorCode.INVALID_REQUEST,
              "changing the voters failed: wanted " + target + ": " + error.getMessage(),
              error));
    } else {
      done.completeExceptionally(LogErrors.of(error));
    }
  }

  private void checkLater(Runnable check, @Nullable String why) {
    if (clock.millis() >= deadlineMs) {
      done.completeExceptionally(
          new StreamException(
              ErrorCode.REQUEST_TIMED_OUT,
              String.format(
                  "changing the voters timed out: wanted %s, timeout %s ms"
                      + " (metadata.raft.learner.timeout.ms): %s",
                  target, stepTimeoutMs, why)));
    } else if (node.getTerm().getLeaderEndpoint() == null
        || !RaftMember.idOf(node.getTerm().getLeaderEndpoint()).equals(self)) {
      done.completeExceptionally(LogErrors.notLeader());
    } else {
      loop.schedule(check, CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }
  }
}
