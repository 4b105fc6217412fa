package io.millrace.endpoint.admin;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.bus.report.Reports;
import io.millrace.bus.report.TrashReport;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.access.RemovalOrders;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TrashListing;
import io.millrace.model.TrashListing.Entry;
import io.millrace.model.TrashListing.SetAside;
import io.millrace.model.image.BrokerImage;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The listing and the purge of the trash of all nodes. An empty topic name stands for all topics.
 */
public final class TrashAdmin {
  public static final Needs TO_LIST = Needs.to(DESCRIBE, CLUSTER).and(DESCRIBE, TOPIC);

  /**
   * More than a deletion needs, since the trash guards against the mistakes of those who delete.
   */
  public static final Needs TO_PURGE = Needs.to(ALTER, CLUSTER);

  private final AdminServices services;
  private final ClientAccess access;

  public TrashAdmin(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
  }

  /** The entries of the topics that the client may describe. */
  public Future<TrashListing> list(String topic) {
    access.require(DESCRIBE);
    if (!topic.isEmpty()) {
      access.require(DESCRIBE, TOPIC, topic);
    }
    return ask(topic, false)
        .map(
            all ->
                new TrashListing(
                    List.copyOf(access.filter(DESCRIBE, TOPIC, all.entries(), Entry::topic)),
                    all.omitted(),
                    List.copyOf(access.filter(DESCRIBE, TOPIC, all.setAside(), SetAside::topic)),
                    all.missingNodes()));
  }

  /** Deletes entries durably on each node that is not reported as missing. */
  public Future<TrashListing> purge(String topic, boolean isAll) {
    access.require(ALTER);
    if (topic.isEmpty() != isAll) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "a purge needs either a topic or all=true");
    }
    RemovalOrders orders = access.orders();
    return access
        .audited("topic:" + (isAll ? "*" : topic), "PurgeTrash", ask(topic, true))
        .andThen(done -> orders.note(topic, "purged the trash", done));
  }

  private Future<TrashListing> ask(String topic, boolean purges) {
    String checked = topic.isEmpty() ? topic : new TopicName(topic).value();
    TrashReport.Question question =
        new TrashReport.Question(checked, services.image().version(), purges);
    return TrashReport.ask(services.clients().reports(), question).map(this::merge);
  }

  /** A drained node that is down is missed too: its trash has all that it gave away. */
  private TrashListing merge(Reports<TrashListing> reports) {
    Collection<TrashListing> all = reports.byNode().values();
    Stream<NodeId> known =
        services.image().brokers().stream().filter(BrokerImage::hasRegistered).map(BrokerImage::id);
    return new TrashListing(
        all.stream()
            .flatMap(node -> node.entries().stream())
            .sorted(
                Comparator.comparing(Entry::topic)
                    .thenComparingInt(Entry::partition)
                    .thenComparingInt(Entry::node)
                    .thenComparingLong(Entry::removedMs))
            .toList(),
        all.stream().mapToInt(TrashListing::omitted).sum(),
        all.stream().flatMap(node -> node.setAside().stream()).toList(),
        Stream.concat(known, reports.missing().stream())
            .filter(node -> !reports.byNode().containsKey(node))
            .map(NodeId::value)
            .distinct()
            .sorted()
            .toList());
  }
}
