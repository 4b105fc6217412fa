package io.millrace.diagnosis;

import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ImageChanges;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.StoredSettings;
import io.millrace.model.image.TopicImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The last 1,000 changes that this node has seen: nodes, leaders, topics and their settings, and
 * the members of the groups that it coordinates.
 *
 * <p>Threading: thread-safe.
 */
public final class EventLog {
  private static final int MAX_EVENTS = 1_000;

  private final TimeSource time;
  private final ArrayDeque<ClusterEvent> events = new ArrayDeque<>();
  private ClusterImage image = ClusterImage.empty();

  public EventLog(TimeSource time) {
    this.time = time;
  }

  /** The members of a group have changed. */
  public void onRebalance(String groupId, int epoch, String cause) {
    add("group", groupId + ": " + cause, Resource.group(groupId));
  }

  private synchronized void add(String what, String text, Resource resource) {
    if (events.size() == MAX_EVENTS) {
      events.removeFirst();
    }
    events.add(new ClusterEvent(time.wallClockMs(), what, text, List.of(resource)));
  }

  /** The last events, the newest first. */
  public synchronized List<ClusterEvent> newest(int limit) {
    List<ClusterEvent> newest = new ArrayList<>();
    var last = events.descendingIterator();
    while (last.hasNext() && newest.size() < limit) {
      newest.add(last.next());
    }
    return newest;
  }

  /** Adds what has changed since the last image. */
  public synchronized void onImage(ClusterImage newest) {
    ClusterImage older = image;
    image = newest;
    if (older.version() == 0 || newest.version() <= older.version()) {
      return; // The first image is not news.
    }
    for (BrokerImage broker : newest.brokers()) {
      change(older.broker(broker.id()), broker)
          .ifPresent(change -> add("node", "node " + broker.id() + " " + change, Resource.CLUSTER));
    }
    onSettings(older.storedSettings(), newest.storedSettings(), Optional.empty());
    for (BrokerImage broker : newest.brokers()) {
      onSettings(older.storedSettings(), newest.storedSettings(), Optional.of(broker.id()));
    }
    ImageChanges changes = newest.changesSince(older);
    changes.created().forEach(topic -> add(topic, "was created"));
    changes.deleted().forEach(topic -> add(topic, "was deleted"));
    changes.changed().forEach(change -> onChange(change.before(), change.now()));
  }

  private static Optional<String> change(Optional<BrokerImage> before, BrokerImage now) {
    if (before.isEmpty()) {
      return Optional.of("joined the cluster");
    } else if (before.get().fenced() != now.fenced()) {
      return Optional.of(now.fenced() ? "is away" : "is back");
    } else if (before.get().draining() != now.draining()) {
      return Optional.of(now.draining() ? "is being drained" : "may have replicas again");
    }
    return Optional.empty();
  }

  /** Names the settings only: their values need another right than events do. */
  private void onSettings(StoredSettings before, StoredSettings now, Optional<NodeId> node) {
    TreeSet<String> names = new TreeSet<>(now.of(node).keySet());
    names.addAll(before.of(node).keySet());
    for (String name : names) {
      String value = now.of(node).get(name);
      if (!Objects.equals(value, before.of(node).get(name))) {
        String whom = node.map(id -> "node " + id).orElse("the cluster");
        add(
            "node",
            "%s was %s for %s".formatted(name, value == null ? "unset" : "set", whom),
            Resource.CLUSTER);
      }
    }
  }

  private void add(TopicImage topic, String change) {
    String name = topic.name().value();
    add("topic", name + " " + change, Resource.topic(name));
  }

  private void onChange(TopicImage before, TopicImage now) {
    TreeSet<String> names = new TreeSet<>(now.settings().given().keySet());
    names.addAll(before.settings().given().keySet());
    for (String name : names) {
      String old = before.settings().given().getOrDefault(name, "its default");
      String value = now.settings().given().getOrDefault(name, "its default");
      if (!old.equals(value)) {
        add(now, "has %s=%s, before: %s".formatted(name, value, old));
      }
    }
    if (now.partitions().size() > before.partitions().size()) {
      add(now, "has " + now.partitions().size() + " partitions");
    }
    List<PartitionImage> moved =
        before.partitions().stream()
            .filter(old -> !old.leader().equals(now.partitions().get(old.partition()).leader()))
            .toList();
    if (!moved.isEmpty()) {
      String name = now.name().value();
      PartitionImage first = now.partitions().get(moved.get(0).partition());
      String leader = first.leader().map(node -> "node " + node + " leads").orElse("nobody leads");
      add(
          "leader",
          moved.size() == 1
              ? "%s partition %s of %s".formatted(leader, first.partition(), name)
              : "%s partitions of %s have other leaders".formatted(moved.size(), name),
          Resource.topic(name));
    }
  }
}
