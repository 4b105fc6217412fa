package io.millrace.server;

import static io.millrace.server.OperatorAction.CUT_METADATA;
import static io.millrace.server.OperatorAction.DELETE_RECORDS;
import static io.millrace.server.OperatorAction.DRAIN;
import static io.millrace.server.OperatorAction.FILL_DISK;
import static io.millrace.server.OperatorAction.LOSE_CHECKPOINTS;
import static io.millrace.server.OperatorAction.LOSE_FOLDER;
import static io.millrace.server.OperatorAction.LOSE_JOURNAL;
import static io.millrace.server.OperatorAction.LOSE_MACHINE;
import static io.millrace.server.OperatorAction.LOSE_MAJORITY;
import static io.millrace.server.OperatorAction.LOSE_METADATA;
import static io.millrace.server.OperatorAction.LOSE_SEGMENT;
import static io.millrace.server.OperatorAction.MISCONFIGURE;
import static io.millrace.server.OperatorAction.MOVE_THERE_AND_BACK;
import static io.millrace.server.OperatorAction.MOVE_WHILE_DOWN;
import static io.millrace.server.OperatorAction.RECOVER_BEHIND_STORE;
import static io.millrace.server.OperatorAction.REPLACE_DISK;
import static io.millrace.server.OperatorAction.RESTORE_BACKUP;
import static io.millrace.server.OperatorAction.RESTORE_UNNOTICED;
import static io.millrace.server.OperatorAction.ROT;
import static io.millrace.server.OperatorAction.ROT_AND_LOWER_FACTOR;
import static io.millrace.server.OperatorAction.SHORTEN_RETENTION;
import static io.millrace.server.OperatorAction.TIER_OFF;
import static io.millrace.server.OperatorAction.WRONG_STORE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.mutation.Mutant;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The test of {@link OperatorWorld} itself: each of these mistakes, put into the program, must be
 * found in a course that the real program passes. That takes minutes, so it is tried only in as
 * many courses as {@code -Dmillrace.operator.mutant.seeds} says: by default in none, and then the
 * mistakes only have to fit today's sources. {@code -Dmillrace.operator.mutant.names} chooses some
 * by a pattern.
 */
class OperatorMutationSimulationTest {
  private static final int SEEDS = Integer.getInteger("millrace.operator.mutant.seeds", 0);
  private static final Pattern NAMES =
      Pattern.compile(System.getProperty("millrace.operator.mutant.names", ""));

  /**
   * A mistake, in all the places where the program guards against it.
   *
   * @param seed the last one known to find it; the search goes on with seeds of the same action,
   *     since any change of the program may change the courses
   */
  record Mistake(String name, OperatorAction action, long seed, List<Mutant> pieces) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static final Mutant UNKNOWN_IS_DELETED =
      piece(
          "partition/storage/RemovalRule", "image.deletedTopics().contains(id.topicId())", "true");
  private static final Mutant PEERS_ARE_NOT_ASKED =
      piece("node/ClusterStart", "known.brokerEpoch() == Registrations.UNKNOWN_EPOCH", "true");
  private static final Mutant REMOVAL_KEEPS_EPOCH =
      piece("metadata/PartitionDraft", "!newReplicas.containsAll(replicas)", "false");
  private static final Mutant OLD_FETCHES_COUNT =
      piece(
          "partition/ReturningReplicas",
          "return !sinceNanos.containsKey(follower);",
          "return true;");

  private static Mutant piece(String source, String original, String mutated) {
    return new Mutant(original, source, original, mutated);
  }

  private static Mistake mistake(String name, OperatorAction action, long seed, Mutant... pieces) {
    return new Mistake(name, action, seed, List.of(pieces));
  }

  static Stream<Mistake> mistakes() {
    return Stream.of(
            atStarts(),
            inPartitions(),
            inTheController(),
            inClaims(),
            inRemovals(),
            inMovesAndCuts(),
            afterForks(),
            inTheJournal())
        .flatMap(some -> some)
        .filter(mistake -> NAMES.matcher(mistake.name()).find());
  }

  private static Stream<Mistake> atStarts() {
    return Stream.of(
        mistake(
            "a cut journal passes for a torn write",
            CUT_METADATA,
            482,
            piece(
                "node/NodeDisk",
                "intact >= synced.bytes()",
                "intact >= synced.bytes() || name.endsWith(\".raft\")")),
        mistake(
            "a single node's cut metadata passes for a torn write",
            CUT_METADATA,
            152,
            piece(
                "node/NodeDisk",
                "intact >= synced.bytes()",
                "intact >= synced.bytes() || name.endsWith(\".log\")")),
        mistake(
            "the loss of a single node's newest metadata file goes unnoticed",
            LOSE_METADATA,
            285,
            piece(
                "node/NodeDisk",
                "if (order < 0) {",
                "if (order < 0 && name.endsWith(\".log\")) { return Optional.empty(); } else if (order < 0) {")),
        mistake(
            "a used directory without metadata founds an empty log",
            LOSE_METADATA,
            219,
            piece(
                "node/NodeDisk",
                "Optional.of(name + \" is missing\")",
                "name.endsWith(\".raft\") ? Optional.empty() : Optional.of(name)"),
            piece(
                "node/ClusterStart",
                "if (!mustHaveLog) {",
                "if (place.newestLog().isEmpty()) { return self; } else if (!mustHaveLog) {")),
        mistake(
            "an older copy of a directory is accepted",
            RESTORE_BACKUP,
            79,
            PEERS_ARE_NOT_ASKED,
            piece(
                "metadata/RegistrationRules",
                "registration.life().isSupersededBy(known.life())",
                "false")),
        mistake(
            "a node votes before it has asked whether it is an older copy",
            RESTORE_BACKUP,
            79,
            PEERS_ARE_NOT_ASKED),
        mistake(
            "a forced recovery gives producer ids again",
            LOSE_MAJORITY,
            15,
            piece("metadata/SurvivorState", "last.nextProducerId() + STEP", "0")),
        mistake(
            "a start on a full disk keeps its reserve",
            FILL_DISK,
            539,
            piece(
                "log/directory/ReserveFile",
                "file.truncate(isFull ? 0 : size);",
                "file.truncate(size);")));
  }

  private static Stream<Mistake> inPartitions() {
    return Stream.of(
        mistake(
            "a folder that the metadata lacks is deleted", CUT_METADATA, 350, UNKNOWN_IS_DELETED),
        mistake(
            "offsets in a topic that the metadata lacks are deleted",
            CUT_METADATA,
            350,
            piece(
                "group/Offsets",
                "image.deletedTopics().contains(partition.topicId())",
                "image.topic(partition.topicId()).isEmpty()")),
        mistake(
            "a folder in the way of a new topic is deleted",
            CUT_METADATA,
            53,
            piece(
                "partition/storage/StoredPartitions",
                "Kept waiting = occupant == null &&",
                "for (String shelved : disk.list(directory.path().resolve(\"stray\"))) { disk.delete(directory.path().resolve(\"stray\").resolve(shelved).resolve(name.toString())); } Kept waiting = occupant == null &&")),
        mistake(
            "a missing folder becomes an empty log",
            LOSE_FOLDER,
            148,
            piece("partition/storage/Losses", "if (known != null && (", "if (false && (")),
        mistake(
            "a missing first segment passes for retention",
            LOSE_SEGMENT,
            50,
            piece(
                "partition/storage/Losses",
                "isStartKnown && directory.areLogStartsExact()",
                "false")),
        mistake(
            "without checkpoints, a bad batch passes for a torn write",
            LOSE_CHECKPOINTS,
            513,
            piece(
                "partition/storage/StoredPartitions",
                "isUnknown ? LastStop.PROCESS_DIED : lastStop",
                "lastStop")),
        mistake(
            "a repair drops the segments after the damage",
            ROT,
            52,
            piece(
                "partition/storage/Disposal",
                "size == 0 && fate != Fate.REPAIR",
                "size == 0 || reason instanceof Cut")),
        mistake(
            "a replica that is added again keeps its old files",
            MOVE_WHILE_DOWN,
            431,
            piece("partition/storage/StoredPartitions", "isAdded && hasRecords(id)", "false")),
        mistake(
            "a node deletes by its own settings and date",
            MISCONFIGURE,
            43,
            piece(
                "model/image/ClusterRetention", "isClockInDoubt ? NO_EXPIRY", "false ? NO_EXPIRY"),
            piece(
                "model/image/NodeSettings",
                "new ClusterRetention(image).longerThan(start)",
                "Map.of()")));
  }

  private static Stream<Mistake> inTheController() {
    return Stream.of(
        mistake(
            "the leader trusts the position of a removed replica",
            MOVE_THERE_AND_BACK,
            2277,
            REMOVAL_KEEPS_EPOCH,
            piece(
                "partition/ReturningReplicas",
                "&& !next.mayLead(node)",
                "&& !next.mayLead(node) && false")),
        mistake(
            "the leader forgets a removed replica, but trusts its late fetch",
            MOVE_THERE_AND_BACK,
            1221,
            REMOVAL_KEEPS_EPOCH,
            OLD_FETCHES_COUNT),
        mistake(
            "an emptied replica leads",
            REPLACE_DISK,
            12,
            piece(
                "metadata/ReplicaComparison",
                "longestWhole().filter(this::hasAllThatSurvived)",
                "best(this::isEmptied, Comparator.comparing(this::position))"
                    + ".or(longestWhole().filter(this::hasAllThatSurvived).stream()::findFirst)")),
        mistake(
            "voters are removed whether they answer or not",
            LOSE_MACHINE,
            476,
            piece(
                "metadata/raft/MembershipPlan",
                "|| !changesVoters(change, now)",
                "|| change.mode() == MembershipChangeMode.REMOVE_MEMBER || !changesVoters(change, now)")),
        mistake(
            "the replication factor is not restored",
            DRAIN,
            37,
            piece(
                "metadata/Balancer",
                "topic.replicationFactor(), topic.replicationGrows()",
                "0, topic.replicationGrows()")),
        mistake(
            "a move completes with too few replicas in sync",
            DRAIN,
            70,
            piece("metadata/Reassignment", "inSync.size() < inSyncNeeded(draft)", "false")));
  }

  private static Stream<Mistake> inClaims() {
    return Stream.of(
        mistake(
            "a node without a lease trusts its image",
            LOSE_MAJORITY,
            147,
            piece(
                "verticle/controller/BrokerLease",
                "Math.max(0, (time.monotonicNanos() - heldUntilNanos) / NANOS_PER_MS)",
                "0"),
            piece(
                "endpoint/admin/ProblemAdmin",
                "problems.addAll(silentNodes(about, reports))",
                "{}")),
        mistake(
            "a node has caught up as soon as it is ready",
            REPLACE_DISK,
            78,
            piece(
                "model/image/ReplicationSummary",
                "|| partition.addingReplicas().contains(node)",
                "|| true")),
        mistake(
            "a forgotten node stays a fenced broker",
            LOSE_MACHINE,
            80,
            piece("metadata/BrokerRules", "records.add(new BrokerForgotten(node));", "")),
        mistake(
            "a restarted replica leads without a comparison",
            RESTORE_BACKUP,
            409,
            piece("metadata/ReplicaComparison", "lacksCommitted(position(node))", "false"),
            piece(
                "metadata/ReplicaComparison",
                "position(other).compareTo(position(node)) <= 0",
                "true")));
  }

  private static Stream<Mistake> inRemovals() {
    return Stream.of(
        mistake(
            "a longer log leads without the deletion that it missed",
            DELETE_RECORDS,
            5533,
            piece("partition/ReplicaRole", "leads && start > log.startOffset()", "false")),
        mistake(
            "an empty follower skips offsets that were given again",
            DELETE_RECORDS,
            2893,
            piece(
                "replication/FollowerReplica", "isStartInDoubt && log.startOffset() > 0", "false")),
        mistake(
            "a lower factor keeps an unread replica",
            ROT_AND_LOWER_FACTOR,
            30,
            piece("metadata/Reassignment", "!needsVerification(draft)", "true")),
        mistake(
            "local retention trusts an emptied store",
            WRONG_STORE,
            60,
            piece(
                "partition/UploadVisibility",
                "return seenEnd;",
                "return partition.tier().pointer().orElseThrow().endOffset();")),
        mistake(
            "recovered partitions lead without their store",
            RECOVER_BEHIND_STORE,
            524,
            piece(
                "tier/backup/Ownership",
                "cluster.awaitStore();",
                "cluster.change(new TierChange.Suspend());")),
        mistake(
            "tiering ends while a replica begins behind the uploads",
            TIER_OFF,
            752,
            piece("metadata/TierRemovalGuard", "byStart.size() > 1", "false")),
        mistake(
            "retention goes past the trash",
            SHORTEN_RETENTION,
            23,
            piece(
                "partition/storage/Disposal",
                "if (fate == Fate.TRASH) {",
                "if (reason instanceof Trim) { report(records, false); return; } else if (fate == Fate.TRASH) {")));
  }

  private static Stream<Mistake> inMovesAndCuts() {
    return Stream.of(
        mistake(
            "a move completes before the new copy is synced",
            MOVE_THERE_AND_BACK,
            99,
            piece(
                "verticle/replication/ReplicaFetcher",
                "steps.flushForMove(partition.hosted())",
                "false")),
        mistake(
            "a cut on a full disk takes its replica offline for good",
            MOVE_THERE_AND_BACK,
            66,
            piece("partition/PartitionReplication", "shortage = Optional.of(cause);", "")));
  }

  private static Stream<Mistake> afterForks() {
    return Stream.of(
        mistake(
            "a bare majority elects without waiting",
            RESTORE_UNNOTICED,
            31,
            piece("metadata/raft/VoterWait", "this.isOver = waitMs == 0;", "this.isOver = true;")),
        mistake(
            "forgotten leader epochs are used again",
            RESTORE_UNNOTICED,
            1549,
            piece("metadata/BrokerRules", "new EpochsSkipped(skip),", ""),
            piece("partition/UncomparedTail", "batch = last;", ""),
            piece("partition/storage/RemovalRule", "isInDoubt || !wasAssigned", "isInDoubt")),
        mistake(
            "a cut above a stale checkpoint is not reported",
            RESTORE_UNNOTICED,
            97,
            piece(
                "partition/storage/ReplicaExit",
                "reason = Cut.UNCONFIRMED;",
                "reason = Cut.DIVERGED;")),
        mistake(
            "a sole voter leads beside the controller of a fork",
            RESTORE_UNNOTICED,
            922,
            piece("node/ClusterStart", "known.incarnation() < told.incarnation()", "false"),
            piece("metadata/raft/RaftMetadataLog", "if (isForked) {", "if (false) {")));
  }

  private static Stream<Mistake> inTheJournal() {
    return Stream.of(
        mistake(
            "the journal of writes is not synced",
            LOSE_JOURNAL,
            32,
            piece(
                "log/journal/Generation",
                "file.write(block, at);\n    file.sync();",
                "file.write(block, at);")),
        mistake(
            "the journal of writes is replayed past a truncation",
            LOSE_JOURNAL,
            791,
            piece("log/journal/JournaledDisk", "release(path, sizeBytes);", "")),
        mistake(
            "damage to the journal of writes goes unnoticed",
            LOSE_JOURNAL,
            527,
            piece("log/journal/JournalReplay", "if (damage != null) {", "if (false) {")));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void shouldFindTheMistake(Mistake mistake) throws IOException {
    // given
    for (Mutant piece : mistake.pieces()) {
      assertThat(piece.mutatedSource()).contains(piece.mutated());
    }
    if (SEEDS == 0) {
      return;
    }
    LongStream seeds =
        LongStream.concat(LongStream.of(mistake.seed()), mistake.action().seeds().limit(SEEDS))
            .distinct();

    // when
    OptionalLong found =
        Mutant.firstSeedThatFails(
            Mutant.loadEverything(mistake.pieces()), OperatorWorld.class, seeds);

    // then
    assertThat(found).as(mistake + " was not found in " + SEEDS + " seeds").isPresent();
  }
}
