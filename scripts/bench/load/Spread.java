import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** A topic with three replicas of which every node of a new cluster leads a part. */
final class Spread {
  private static final int REPLICAS = 3;
  private static final long LIMIT_SECONDS = 120;

  private Spread() {}

  static void create(String bootstrap, String topic, int partitions, int nodes) throws Exception {
    try (Admin admin = Admin.create(Load.to(bootstrap))) {
      await(nodes + " nodes", () -> admin.describeCluster().nodes().get().size() == nodes);
      Load.create(bootstrap, topic, partitions, REPLICAS, List.of());
      await("a leader on each node", () -> leadersInSync(admin, topic).size() == nodes);
      await("an answer of each leader", () -> leadersAnswer(admin, topic, partitions));
    }
  }

  /**
   * Whether the leaders have opened their partitions, which the metadata does not show. Kafka's
   * producer can stall if a new partition refuses its first batch and takes the second.
   */
  private static boolean leadersAnswer(Admin admin, String topic, int partitions) throws Exception {
    Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
    for (int partition = 0; partition < partitions; partition++) {
      ends.put(new TopicPartition(topic, partition), OffsetSpec.latest());
    }
    try {
      admin.listOffsets(ends).all().get();
      return true;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof UnknownTopicOrPartitionException) {
        return false;
      }
      throw e;
    }
  }

  /** The nodes that lead a partition; none until every replica is in sync. */
  private static Set<Integer> leadersInSync(Admin admin, String topic) throws Exception {
    Set<Integer> leaders = new HashSet<>();
    try {
      for (TopicPartitionInfo partition :
          admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions()) {
        if (partition.leader() == null || partition.isr().size() < REPLICAS) {
          return Set.of();
        }
        leaders.add(partition.leader().id());
      }
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
        throw e;
      }
    }
    return leaders;
  }

  private static void await(String what, Callable<Boolean> holds) throws Exception {
    long begun = System.nanoTime();
    while (!holds.call()) {
      if (TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun) >= LIMIT_SECONDS) {
        throw new IllegalStateException("not seen in " + LIMIT_SECONDS + " s: " + what);
      }
      TimeUnit.MILLISECONDS.sleep(300);
    }
  }
}
