package io.millrace.verticle.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.mutation.Mutant;
import io.millrace.testing.LongRun;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The test of {@link ClusterSimulationTest}: each of these mistakes in the program must be found by
 * it. A seed that is known to find one is tried first, so that a check need not search; with {@code
 * -Dmillrace.cluster.mutant.search=true} each is searched for from seed 0 on.
 */
@LongRun
class ClusterMutationSimulationTest {
  private static final int SEEDS = Integer.getInteger("millrace.cluster.mutant.seeds", 200);
  private static final boolean SEARCH = Boolean.getBoolean("millrace.cluster.mutant.search");

  /**
   * No mistake: the seeds were searched for when the controller did not make keys, which comes
   * between its other decisions.
   */
  static final Mutant WITHOUT_KEYS =
      new Mutant(
          "the controller makes no keys",
          "metadata/AccessRules",
          "if (cluster.access().keys(purpose).isEmpty()) {",
          "if (false) {");

  /** A leader that relies on the controller to count on nobody who lacks what is committed. */
  private static final Mutant TRUSTING =
      new Mutant(
          "who may lead does not hold the high watermark back",
          "replication/LeaderReplica",
          "    if (!inSync.eligible().isEmpty()) {",
          "    if (false) {");

  /**
   * A mistake, and a seed that has found it.
   *
   * @param others what else is different, so that it shows
   */
  private record Known(Mutant mutant, long seed, List<Mutant> others) {
    Known with(List<Mutant> those) {
      return new Known(mutant, seed, those);
    }

    ClassLoader load() throws IOException {
      return mutant.loadWith(Stream.concat(others.stream(), Stream.of(WITHOUT_KEYS)).toList());
    }

    @Override
    public String toString() {
      return mutant.name();
    }
  }

  private static Known known(
      String name, String source, String original, String mutated, long seed) {
    return new Known(new Mutant(name, source, original, mutated), seed, List.of());
  }

  static Stream<Known> mutants() {
    return Stream.of(inReplicas(), inElections(), inLives(), inLeases()).flatMap(some -> some);
  }

  private static Stream<Known> inReplicas() {
    return Stream.of(
        known(
            "the high watermark one too far",
            "replication/LeaderReplica",
            "    highWatermark = lowest;",
            "    highWatermark = Math.min(lowest + 1, endOffset);",
            0),
        known(
            "the follower's last epoch is not looked at",
            "partition/LeaderRole",
            "return isEmpty ? Optional.empty() : diverging(fetch);",
            "return Optional.empty();",
            0),
        known(
            "a duplicate is acknowledged at once",
            "partition/PartitionAppender",
            "answer(acks, isSynced, original.lastOffset(), result, listener);",
            "listener.onProduced(new BatchResult(ErrorCode.NONE, \"\", original.baseOffset(),"
                + " original.logAppendTimeMs(), -1, partition.leaderEpoch()));",
            0),
        known(
            "the fsync is left out",
            "partition/Partition",
            "    return isAwaited ? log.beginAwaitedFlush() : log.beginFlush()::run;",
            "    log.beginAwaitedFlush();\n    return log::endOffset;",
            1),
        known(
            "a pending change of the in-sync replicas is reverted after a while",
            "replication/LeaderReplica",
            "    if (inSync.isPending() && !refused) {\n      return Optional.empty();\n    }",
            "    onInSyncReplicas(InSyncReplicas.of(inSync.committed()));",
            2),
        known(
            "the partition epoch is not looked at",
            "metadata/IsrRules",
            "change.partitionEpoch() != partition.partitionEpoch()",
            "change.partitionEpoch() > partition.partitionEpoch()",
            3),
        known(
            "a proposal counts whatever it was decided from",
            "metadata/ImageApplier",
            "return isOfTerm && proposal.previousProposal() == state.lastProposal();",
            "return isOfTerm;",
            1),
        known(
            "a round serves who came after it began",
            "metadata/LeadershipConfirmation",
            "    waiting = new ArrayList<>();\n    underWay = round;",
            "    underWay = round;",
            477));
  }

  private static Stream<Known> inElections() {
    return Stream.of(
        known(
                "who is out of sync stays eligible when enough are in sync again",
                "metadata/PartitionDraft",
                "if (mayCommit || newHistory) {",
                "if (newHistory) {",
                6)
            .with(List.of(TRUSTING)));
  }

  private static Stream<Known> inLives() {
    return Stream.of(
        known(
            "a member's life is not looked at",
            "metadata/IsrRules",
            "enters ? broker.get().incarnation() == member.incarnation() : isSameLife",
            "enters || isSameLife",
            49),
        known(
            "a late copy of a registration makes another life",
            "metadata/RegistrationRules",
            "        registration.life());\n  }",
            "        ProcessIncarnation.UNKNOWN);\n  }",
            4),
        known(
            "a registration of an ended life counts",
            "metadata/RegistrationRules",
            "registration.life().isSupersededBy(known.life())",
            "false",
            49),
        known(
            "a leader asks again for whatever life fetched last",
            "partition/LeaderRole",
            "replica.pending().isPresent() ? Optional.ofNullable(lastProposal) : Optional.empty()",
            "replica.pending().map(this::proposal)",
            49),
        known(
            "a registration does not end what the former life led",
            "metadata/RegistrationRules",
            "partition.mayLead(node)",
            "false",
            49));
  }

  private static Stream<Known> inLeases() {
    return Stream.of(
        known(
            "a heartbeat is answered without asking whether this node still leads",
            "metadata/BrokerSupervisor",
            "rounds.confirm(nowNanos)",
            "CompletableFuture.<Void>completedFuture(null)",
            298),
        known(
            "the lease is not asked for",
            "partition/Partition",
            "return environment.lease().isValid();",
            "return true;",
            23),
        known(
            "the lease counts from the answer",
            "verticle/controller/BrokerLifecycle",
            "lease.grant(sentAtNanos,",
            "lease.grant(time.monotonicNanos(),",
            26),
        known(
            "the lease holds whatever image is followed",
            "verticle/controller/BrokerLease",
            "\n        && followedVersion >= now.imageVersion()",
            "",
            25));
  }

  /**
   * The mistakes that show in one of thousands of courses, or of a hundred thousand. Any new
   * message changes the course of a seed, so each is held by the test of its rule.
   */
  static Stream<Arguments> rareMutants() {
    return Stream.of(
        Arguments.of(
            new Mutant(
                "what is decided goes on while the fate of a lost proposal is not known",
                "metadata/LostProposals",
                "return state == State.BARRIER_PENDING;",
                "return false;"),
            "ControllerDriverTest",
            "shouldDecideNothingBeforeItKnowsWhatBecameOfALostProposal"),
        Arguments.of(
            new Mutant(
                "an answer rests on what the log has not taken",
                "metadata/ControllerDriver",
                " || state.lastProposal() < restsOn",
                ""),
            "ControllerDriverTest",
            "shouldNotAnswerWithAChangeThatTheLogHasNotTaken"),
        Arguments.of(
            new Mutant(
                "nobody who is out of sync is eligible to lead",
                "metadata/PartitionDraft",
                "if (mayCommit || newHistory) {",
                "if (true) {"),
            "BrokerRulesTest",
            "shouldHaveAnEligibleReplicaLeadWhileTheLastInSyncIsAway"),
        Arguments.of(
            new Mutant(
                "who lost records stays eligible",
                "metadata/PartitionDraft",
                "    lost.add(node);",
                ""),
            "BrokerRulesTest",
            "shouldCountOnNobodyWhoLostRecordsOrLacksThem"),
        Arguments.of(
            new Mutant(
                "a broker that is about to be fenced is given a lease",
                "metadata/BrokerSupervisor",
                "broker.fenced() || driver.read(controller -> controller.brokers().isEnding(broker))",
                "broker.fenced()"),
            "BrokerSupervisorTest",
            "shouldGrantNoSessionToABrokerThatItIsAboutToFence"));
  }

  @ParameterizedTest(name = "{2}")
  @MethodSource("rareMutants")
  void shouldFindTheRareMistake(Mutant mutant, String testClass, String method) throws Exception {
    // given
    String name = "io.millrace.metadata." + testClass;
    runTest(Mutant.unchanged().loadClass(name), method);
    Class<?> mutated = mutant.load().loadClass(name);

    // when // then
    assertThatThrownBy(() -> runTest(mutated, method))
        .as(mutant.name())
        .isInstanceOf(InvocationTargetException.class);
  }

  private static void runTest(Class<?> type, String name) throws ReflectiveOperationException {
    Constructor<?> constructor = type.getDeclaredConstructor();
    constructor.setAccessible(true);
    Object test = constructor.newInstance();
    Stream<Method> setUp =
        Stream.of(type.getDeclaredMethods())
            .filter(each -> each.isAnnotationPresent(BeforeEach.class));
    for (Method method : Stream.concat(setUp, Stream.of(type.getDeclaredMethod(name))).toList()) {
      method.setAccessible(true);
      method.invoke(test);
    }
  }

  @Test
  void shouldFindThatALeaderCommitsWhatOthersThatMayLeadLack() throws IOException {
    // when // then
    assertThat(
            Mutant.firstSeedThatFails(
                TRUSTING.loadWith(List.of(WITHOUT_KEYS)),
                LenientClusterWorld.class,
                LongStream.concat(LongStream.of(49), LongStream.range(0, SEEDS))))
        .isPresent();
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void shouldFindTheMistake(Known known) throws IOException {
    // given
    ClassLoader loader = known.load();
    LongStream all = LongStream.range(0, SEEDS);
    LongStream pinned = LongStream.of(known.seed());
    // A search is for a lower one.
    LongStream seeds = SEARCH ? LongStream.concat(all, pinned) : LongStream.concat(pinned, all);

    // when
    OptionalLong found = Mutant.firstSeedThatFails(loader, ClusterWorld.class, seeds);

    // then
    assertThat(found).as(known + " was not found in " + SEEDS + " seeds").isPresent();
  }
}
