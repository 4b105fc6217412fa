package io.millrace.link.kafka;

import io.millrace.link.SourceException;
import io.millrace.model.link.LagCause;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;

/**
 * One visit of a source's groups. Each broker lists those that it coordinates; a broker or group
 * that fails does not keep the others from being read.
 *
 * <p>Threading: the link's thread.
 */
final class GroupWalk {
  private static final int MAX_OFFSETS = 200_000;

  /** The states of groups without members; Kafka before 2.6 tells none. */
  private static final Set<String> WITHOUT_MEMBERS = Set.of("", "Empty", "Dead");

  private final SourceNetwork network;
  private final String consequence;
  private int offsets;
  private String problem = "";

  /**
   * @param consequence the beginning of the sentence about a failure
   */
  GroupWalk(SourceNetwork network, String consequence) {
    this.network = network;
    this.consequence = consequence;
  }

  /** Completes with a failure's sentence, or with an empty text if all were read. */
  CompletableFuture<String> visit(
      Collection<SourceAddress> brokers,
      Predicate<ListedGroup> wanted,
      BiFunction<SourceAddress, ListedGroup, CompletableFuture<Void>> reader) {
    Function<SourceAddress, CompletableFuture<Void>> readAll =
        broker ->
            list(broker, wanted)
                .thenCompose(
                    groups -> all(groups.stream().map(group -> reader.apply(broker, group))));
    return all(brokers.stream().map(readAll)).thenApply(done -> problem);
  }

  private CompletableFuture<List<ListedGroup>> list(
      SourceAddress broker, Predicate<ListedGroup> wanted) {
    return network
        .ask(
            broker,
            new ListGroupsRequest.Builder(new ListGroupsRequestData()),
            ListGroupsResponse.class)
        .thenApply(
            reply -> {
              require(reply.data().errorCode(), "the groups of " + broker);
              List<ListedGroup> groups = reply.data().groups().stream().filter(wanted).toList();
              requireFew(groups.size());
              return groups;
            });
  }

  /** Waits for all parts; the failure of one becomes the problem. */
  private CompletableFuture<Void> all(Stream<CompletableFuture<Void>> parts) {
    return CompletableFuture.allOf(
        parts
            .map(part -> part.handle((done, failure) -> failure == null || note(failure)))
            .toArray(CompletableFuture<?>[]::new));
  }

  private boolean note(Throwable failure) {
    problem = consequence + ": " + SourceException.of(failure).getMessage();
    return false;
  }

  /** Counts offsets before they are kept, and throws a SourceException if they are too many. */
  void count(int more) {
    offsets += more;
    requireFew(offsets);
  }

  private static void requireFew(int count) {
    if (count > MAX_OFFSETS) {
      throw new SourceException(
          LagCause.REFUSED, "there are more than " + MAX_OFFSETS + "; choose groups with --groups");
    }
  }

  static boolean hasMembers(ListedGroup group) {
    return !WITHOUT_MEMBERS.contains(group.groupState());
  }

  static void require(short errorCode, String what) {
    if (errorCode != Errors.NONE.code()) {
      throw SourceMetadata.refusal(Errors.forCode(errorCode), what);
    }
  }
}
