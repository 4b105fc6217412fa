package io.millrace.verticle.diagnosis;

import io.millrace.bus.report.ReaderReport;
import io.millrace.bus.report.Reports;
import io.millrace.diagnosis.GroupStatus;
import io.millrace.diagnosis.GroupStatus.Member;
import io.millrace.diagnosis.GroupStatus.Unread;
import io.millrace.diagnosis.Reader;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds out how members of groups read: their coordinator only knows what they commit, and the
 * nodes that lead their partitions only know what they ask for.
 *
 * <p>Threading: one event loop.
 */
final class ReaderFinder {
  private static final int MAX_PARTITIONS = 100;
  private static final int MAX_PARTITIONS_OF_GROUP = 3;
  private static final int MAX_BEGINNINGS = 1_000;
  private static final int WAIT_MS = 300;

  private final DiagnosisEnvironment node;

  /** Where readers without a committed position were first found. */
  private final Map<Place, Long> beginnings = new HashMap<>();

  private record Place(String groupId, TopicPartition partition) {}

  /** A partition with one of its readers. */
  private record Found(TopicPartition partition, Reader reader) {}

  ReaderFinder(DiagnosisEnvironment node) {
    this.node = node;
  }

  /** The readers on this node of the partitions in a question. */
  Future<ReaderReport> report(String about) {
    Map<PartitionId, Integer> asked = new HashMap<>();
    List<TopicPartition> partitions = ReaderReport.asked(about);
    for (int i = 0; i < partitions.size(); i++) {
      TopicPartition partition = partitions.get(i);
      int index = i;
      node.clients()
          .image()
          .topic(partition.topic())
          .ifPresent(topic -> asked.put(topic.partitionId(partition.partition()), index));
    }
    return Future.fromCompletionStage(
            node.readers().find(Set.copyOf(asked.keySet())), node.vertx().getOrCreateContext())
        .map(
            found ->
                new ReaderReport(
                    found.stream()
                        .map(
                            each ->
                                new ReaderReport.Entry(
                                    Objects.requireNonNull(asked.get(each.partition())),
                                    each.reader()))
                        .toList()));
  }

  /** Adds the readers of the partitions where suspicious groups lag most; never fails. */
  Future<List<GroupStatus>> addReaders(
      List<GroupStatus> groups, Predicate<GroupStatus> isSuspicious) {
    Set<Place> places = new LinkedHashSet<>();
    for (GroupStatus group : groups) {
      if (places.size() < MAX_PARTITIONS && isSuspicious.test(group)) {
        group.unread().stream()
            .filter(one -> !one.memberId().isEmpty())
            .sorted(Comparator.comparingLong(Unread::records).reversed())
            .limit(MAX_PARTITIONS_OF_GROUP)
            .forEach(one -> places.add(new Place(group.groupId(), one.partition())));
      }
    }
    Set<String> examined = groups.stream().map(GroupStatus::groupId).collect(Collectors.toSet());
    // An examination of one group says nothing of the others.
    beginnings
        .keySet()
        .removeIf(
            place ->
                !places.contains(place)
                    && (examined.contains(place.groupId()) || beginnings.size() > MAX_BEGINNINGS));
    if (places.isEmpty()) {
      return Future.succeededFuture(groups);
    }
    List<TopicPartition> asked = places.stream().map(Place::partition).distinct().toList();
    Promise<List<Found>> answer = Promise.promise();
    ReaderReport.ask(node.clients().reports(), asked)
        .onSuccess(reports -> answer.tryComplete(found(reports, asked)));
    node.vertx().setTimer(WAIT_MS, late -> answer.tryComplete(List.of()));
    return answer
        .future()
        .map(found -> groups.stream().map(group -> withReaders(group, places, found)).toList());
  }

  private static List<Found> found(Reports<ReaderReport> reports, List<TopicPartition> asked) {
    return reports.byNode().values().stream()
        .flatMap(report -> report.readers().stream())
        .map(each -> new Found(asked.get(each.at()), each.reader()))
        .toList();
  }

  private GroupStatus withReaders(GroupStatus group, Set<Place> places, List<Found> found) {
    return new GroupStatus(
        group.groupId(),
        group.state(),
        group.rebalanceCause(),
        group.members(),
        group.topics(),
        group.unread().stream()
            .map(
                one -> {
                  Place place = new Place(group.groupId(), one.partition());
                  return places.contains(place)
                      ? reader(group, one, found)
                          .filter(reader -> one.position() >= 0 || hasMoved(place, reader))
                          .map(one::readBy)
                          .orElse(one)
                      : one;
                })
            .toList(),
        group.blocking(),
        group.queue(),
        group.spread());
  }

  /** A reader that has committed nothing may have begun at the end, and have read nothing yet. */
  private boolean hasMoved(Place place, Reader reader) {
    return reader.offset() > beginnings.computeIfAbsent(place, first -> reader.offset());
  }

  /** The only client that reads the partition under the member's name from its address. */
  private static Optional<Reader> reader(GroupStatus group, Unread one, List<Found> found) {
    List<Member> members =
        group.members().stream()
            .filter(member -> member.memberId().equals(one.memberId()))
            .toList();
    List<Reader> readers =
        found.stream()
            .filter(each -> each.partition().equals(one.partition()))
            .map(Found::reader)
            .filter(
                reader ->
                    members.stream()
                        .anyMatch(
                            member ->
                                member.clientId().equals(reader.clientId())
                                    && member.host().equals(reader.host())))
            .toList();
    return readers.size() == 1 ? Optional.of(readers.get(0)) : Optional.empty();
  }
}
