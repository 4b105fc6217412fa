package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.BrokerChanged;
import io.millrace.metadata.MetadataRecord.BrokerRegistered;
import io.millrace.metadata.RuleResult.Deny;
import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ProcessIncarnation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The rules for broker registrations. Messages may be duplicated or late, so each names the process
 * that sent it: a process that is registered already gets the same answer, and one that was
 * superseded by a later process with the same data directory is refused.
 */
final class RegistrationRules {
  private RegistrationRules() {}

  /**
   * Registers a new incarnation of a broker. It is fenced until it reports that it follows the
   * metadata. Its former leaderships pass to other replicas, or end, in a later leader epoch, so
   * that messages of the former process are recognised as outdated.
   *
   * <p>A broker that lost records, or its whole disk, leaves all in-sync replica sets except those
   * of its synced replicas. If no other replica with all committed records could lead now, the last
   * known in-sync replicas are remembered (KIP-966).
   *
   * <p>The former incarnation is fenced first, and the registration is the last record. So a broker
   * whose registration was committed in part asks again, and reports its loss again.
   *
   * <p>A partition is not left to brokers that may be gone. If all its other in-sync replicas are
   * silent, it loses its leader and keeps them all, so that the longest log of those that return
   * leads. These changes precede the fencing, which would start a failover.
   */
  static RuleResult<BrokerImage> register(
      MetadataState state, BrokerRegistration registration, HeardBrokers heard) {
    Optional<BrokerImage> before = state.cluster().lastRegistration(registration.nodeId());
    if (before.isPresent() && isRegistered(before.get(), registration)) {
      return new Grant<>(
          List.of(), next -> next.cluster().broker(registration.nodeId()).orElseThrow());
    }
    Optional<Deny<BrokerImage>> denied =
        incompatible(state, registration)
            .or(() -> before.flatMap(known -> conflicting(known, registration)));
    if (denied.isPresent()) {
      return denied.get();
    }
    boolean replaced = before.filter(known -> hasOtherDirectory(known, registration)).isPresent();
    BrokerImage broker = begun(before, registration);
    ClusterImage image = state.cluster().withBroker(broker);
    Predicate<PartitionImage> isAlone =
        partition -> heard.areOthersSilent(image, partition, broker.id());
    List<MetadataRecord> records =
        new ArrayList<>(
            endFormerLife(image, registration, replaced, isAlone, PartitionDraft::endLeadership));
    if (!records.isEmpty() && heard.isTooEarly()) {
      return new Deny<>(
          ErrorCode.LEADER_NOT_AVAILABLE, "the new controller is waiting for the first heartbeats");
    }
    before
        .filter(known -> !known.fenced())
        .ifPresent(
            known ->
                records.add(
                    new BrokerChanged(known.id(), known.incarnation(), true, known.draining())));
    LeaderElection election = LeaderElection.sharing(image);
    records.addAll(
        endFormerLife(image, registration, replaced, isAlone.negate(), election::ensureLeader));
    if (replaced) {
      Succession.withoutVote(state.cluster(), broker.id()).ifPresent(records::add);
    }
    records.add(new BrokerRegistered(broker));
    return new Grant<>(records, next -> next.cluster().broker(broker.id()).orElseThrow());
  }

  /** Replaces the endpoints of a registration, and changes nothing else. */
  static RuleResult<BrokerImage> nameListeners(
      MetadataState state, NodeId node, long incarnation, List<BrokerEndpoint> endpoints) {
    BrokerImage known = state.cluster().broker(node).orElse(null);
    if (known == null || known.incarnation() != incarnation) {
      return new Deny<>(
          ErrorCode.STALE_BROKER_EPOCH, "broker " + node + " has no incarnation " + incarnation);
    }
    BrokerImage named = known.at(endpoints);
    return new Grant<>(
        named.equals(known) ? List.of() : List.of(new BrokerRegistered(named)), next -> named);
  }

  private static BrokerImage begun(Optional<BrokerImage> before, BrokerRegistration registration) {
    return new BrokerImage(
        registration.nodeId(),
        registration.directoryId(),
        before.map(BrokerImage::incarnation).orElse(0L) + 1,
        true,
        before.map(BrokerImage::draining).orElse(false),
        registration.rack(),
        registration.endpoints(),
        registration.supportedVersion(),
        registration.life());
  }

  private static List<MetadataRecord> endFormerLife(
      ClusterImage image,
      BrokerRegistration registration,
      boolean replaced,
      Predicate<PartitionImage> some,
      Consumer<PartitionDraft> changeLeader) {
    NodeId node = registration.nodeId();
    return PartitionChanges.nextPart(
            image,
            partition ->
                (partition.mayLead(node)
                        || (replaced && partition.lastKnownInSync().contains(node)))
                    && some.test(partition),
            (topic, draft) -> {
              boolean isSynced =
                  registration.synced().contains(topic.partitionId(draft.partition()));
              boolean lost = replaced || (registration.unclean() && !isSynced);
              if (lost) {
                draft.markIncomplete(node);
              }
              changeLeader.accept(draft);
              if (lost && draft.leader().isEmpty()) {
                draft.rememberLastKnownInSync();
              }
              if (replaced) {
                draft.markReplaced(node);
              }
            })
        .records();
  }

  /** Whether this process is registered already, so that the request is a duplicate. */
  private static boolean isRegistered(BrokerImage known, BrokerRegistration registration) {
    return known.life().isSame(registration.life())
        && known.directoryId().equals(registration.directoryId());
  }

  private static boolean hasOtherDirectory(BrokerImage known, BrokerRegistration registration) {
    return !known.directoryId().isEmpty()
        && !known.directoryId().equals(registration.directoryId());
  }

  private static Optional<Deny<BrokerImage>> incompatible(
      MetadataState state, BrokerRegistration registration) {
    if (!state.isInitialized()) {
      return Optional.of(BrokerRules.notInitialized());
    }
    if (registration.supportedVersion() < state.metadataVersion()) {
      return Optional.of(
          new Deny<>(
              ErrorCode.UNSUPPORTED_VERSION,
              String.format(
                  "broker %s supports metadata up to version %s, the cluster uses version %s; run a"
                      + " newer release, or remove metadata.version.max if it is set",
                  registration.nodeId(),
                  registration.supportedVersion(),
                  state.metadataVersion())));
    }
    return Optional.empty();
  }

  private static Optional<Deny<BrokerImage>> conflicting(
      BrokerImage known, BrokerRegistration registration) {
    if (hasOtherDirectory(known, registration)) {
      return known.fenced() ? Optional.empty() : Optional.of(nodeIdInUse(known));
    }
    return registration.life().isSupersededBy(known.life())
        ? Optional.of(superseded(known, registration))
        : Optional.empty();
  }

  private static Deny<BrokerImage> nodeIdInUse(BrokerImage known) {
    return new Deny<>(
        ErrorCode.DUPLICATE_BROKER_REGISTRATION,
        "broker "
            + known.id()
            + " is already running with another data directory; set another node.id here, or"
            + " stop that one");
  }

  /** A running process that gets this answer uses an older copy of the directory. */
  private static Deny<BrokerImage> superseded(BrokerImage known, BrokerRegistration registration) {
    return new Deny<>(
        ErrorCode.DATA_DIRECTORY_INVALID,
        "broker %s registers as its process number %s, and the cluster knows another of number %s"
            .formatted(known.id(), registration.life().start(), known.life().start()));
  }

  /**
   * Registers the broker of a single-node cluster: it leads its former partitions again at once,
   * and those without a leader where it is in sync, in a later leader epoch. Such registrations are
   * never sent over the network, so there are no duplicates.
   */
  static RuleResult<BrokerImage> registerAlone(MetadataState state, NodeId node) {
    if (!state.isInitialized()) {
      return BrokerRules.notInitialized();
    }
    ClusterImage image = state.cluster();
    Optional<BrokerImage> before = image.broker(node);
    BrokerImage broker =
        new BrokerImage(
            node,
            before.map(BrokerImage::directoryId).orElse(""),
            before.map(BrokerImage::incarnation).orElse(0L) + 1,
            false,
            false,
            Optional.empty(),
            List.of(),
            MetadataState.SUPPORTED_VERSION,
            before.map(BrokerImage::life).orElse(ProcessIncarnation.UNKNOWN));
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new BrokerRegistered(broker));
    records.addAll(
        PartitionChanges.of(
                image,
                partition ->
                    partition.inSyncReplicas().contains(node)
                        && (partition.leader().isEmpty() || partition.isLedBy(node)),
                (topic, draft) -> draft.setLeader(node, true))
            .records());
    return new Grant<>(records, next -> next.cluster().broker(node).orElseThrow());
  }
}
