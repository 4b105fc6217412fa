package io.millrace.metadata.raft;

import io.microraft.MembershipChangeMode;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The steps of a membership change, one member at a time, so that any majority before a step and
 * any after it have a member in common. New voters are added first and old ones removed last. A new
 * voter begins as a learner until it has caught up, so that it does not count before it can help.
 * Two are promoted one right after the other, since an even number of voters survives no more
 * failures than one less, and two survive none.
 *
 * <p>Of the voters that are to go, silent ones are removed first, since each raises the majority
 * without helping to reach it. But their successors vote before that: a cluster that stopped in
 * between would be left with two voters, and could not start without either. No step is taken
 * unless the voters that answer are a majority before and after it.
 *
 * <p>Threading: pure functions.
 */
final class MembershipPlan {
  private MembershipPlan() {}

  /** The next step. */
  sealed interface Next {}

  /** Change this member. */
  record Change(MemberId member, MembershipChangeMode mode) implements Next {}

  /** Wait until this member has caught up. */
  record AwaitCatchUp(MemberId member) implements Next {}

  /** Wait, since the voters that answer would be no majority without these. */
  record AwaitMajority(List<MemberId> silent) implements Next {}

  /** The members are as wanted. */
  record Done() implements Next {}

  /**
   * Returns the next step.
   *
   * @param self the leader, which is removed last
   * @param founders initial members, which the library does not accept as learners again; such a
   *     learner is left out
   * @param answers whether a member has just shown that it has the log, or a founder that is no
   *     member, that it runs
   */
  static Next next(
      LogMembers now,
      LogMembers target,
      MemberId self,
      Predicate<MemberId> founders,
      Predicate<MemberId> answers) {
    Next next = proposed(now, target, self, founders, answers);
    if (!(next instanceof Change change) || !changesVoters(change, now)) {
      return next;
    }
    Change first =
        now.voters().stream()
            .filter(voter -> change.mode() == MembershipChangeMode.REMOVE_MEMBER)
            .filter(voter -> !target.voters().contains(voter) && !answers.test(voter))
            .findFirst()
            .map(silent -> new Change(silent, MembershipChangeMode.REMOVE_MEMBER))
            .orElse(change);
    Set<MemberId> after = new LinkedHashSet<>(now.voters());
    if (!after.remove(first.member())) {
      after.add(first.member());
    }
    return withoutMajority(now.voters(), answers)
        .or(() -> withoutMajority(after, answers))
        .orElse(first);
  }

  /** Whether the step adds or removes a voter. */
  static boolean changesVoters(Change change, LogMembers now) {
    return change.mode() == MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER
        || now.voters().contains(change.member());
  }

  private static Optional<Next> withoutMajority(Set<MemberId> voters, Predicate<MemberId> answers) {
    List<MemberId> silent = voters.stream().filter(answers.negate()).toList();
    return 2 * silent.size() < voters.size()
        ? Optional.empty()
        : Optional.of(new AwaitMajority(silent));
  }

  private static Next proposed(
      LogMembers now,
      LogMembers target,
      MemberId self,
      Predicate<MemberId> founders,
      Predicate<MemberId> answers) {
    Set<MemberId> missing = new LinkedHashSet<>(target.voters());
    missing.removeAll(now.voters());
    if (!missing.isEmpty()) {
      return addVoters(missing, now, target, founders, answers);
    }
    return superfluous(now, target, self)
        .map(member -> (Next) new Change(member, MembershipChangeMode.REMOVE_MEMBER))
        .or(() -> missingLearner(now, target, founders))
        .orElseGet(Done::new);
  }

  private static Next addVoters(
      Set<MemberId> missing,
      LogMembers now,
      LogMembers target,
      Predicate<MemberId> founders,
      Predicate<MemberId> answers) {
    List<MemberId> promotable =
        Stream.concat(
                missing.stream().filter(now.learners()::contains),
                missing.stream().filter(founders))
            .toList();
    Optional<MemberId> ready = promotable.stream().filter(answers).findFirst();
    if (ready.isPresent() && now.voters().size() % 2 == 0) {
      return new Change(ready.get(), MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER);
    }
    Optional<MemberId> toLearn =
        missing.stream().filter(voter -> !promotable.contains(voter)).findFirst();
    if (toLearn.isPresent() && now.learners().size() < LogMembers.MAX_LEARNERS) {
      return new Change(toLearn.get(), MembershipChangeMode.ADD_LEARNER);
    }
    Optional<MemberId> inTheWay =
        now.learners().stream().filter(learner -> !target.voters().contains(learner)).findFirst();
    if (toLearn.isPresent() && inTheWay.isPresent()) {
      return new Change(inTheWay.get(), MembershipChangeMode.REMOVE_MEMBER);
    }
    return promotable.stream()
        .filter(answers.negate())
        .findFirst()
        .map(member -> (Next) new AwaitCatchUp(member))
        .orElseGet(
            () -> new Change(ready.orElseThrow(), MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER));
  }

  private static Optional<MemberId> superfluous(LogMembers now, LogMembers target, MemberId self) {
    Set<MemberId> voters = new LinkedHashSet<>(now.voters());
    voters.removeAll(target.voters());
    Set<MemberId> all = new LinkedHashSet<>(now.learners());
    all.removeAll(target.learners());
    all.addAll(voters);
    return all.stream()
        .filter(member -> !member.equals(self))
        .findFirst()
        .or(() -> all.stream().findFirst());
  }

  private static Optional<Next> missingLearner(
      LogMembers now, LogMembers target, Predicate<MemberId> founders) {
    return target.learners().stream()
        .filter(learner -> !now.learners().contains(learner))
        .filter(founders.negate())
        .findFirst()
        .map(learner -> new Change(learner, MembershipChangeMode.ADD_LEARNER));
  }
}
