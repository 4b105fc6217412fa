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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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

  /** The nodes that were seen to serve; only these can come back. */
  private final Set<NodeId> served = new HashSet<>();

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
    older.brokers().stream()
        .filter(broker -> !broker.fenced())
        .map(BrokerImage::id)
        .forEach(served::add);
    served.removeIf(node -> newest.broker(node).isEmpty());
    if (older.version() == 0 || newest.version() <= older.version()) {
      return; // The first image is not news.
    }
    for (BrokerImage broker : newest.brokers()) {
      change(older.broker(broker.id()), broker)
          .ifPresent(change -> add("node", "node " + broker.id() + " " + change, Resource.CLUSTER));
    }
    StoredSettings before = older.storedSettings();
    StoredSettings now = newest.storedSettings();
    if (!now.equals(before)) {
      onSettings(before, now, Optional.empty());
      newest.brokers().forEach(broker -> onSettings(before, now, Optional.of(broker.id())));
    }
    ImageChanges changes = newest.changesSince(older);
    StateChangeLog.write(older, newest, changes);
    changes.created().forEach(topic -> add(topic, "was created"));
    changes.deleted().forEach(topic -> add(topic, "was deleted"));
    changes.changed().forEach(change -> onChange(change.before(), change.now()));
  }

  private Optional<String> change(Optional<BrokerImage> before, BrokerImage now) {
    if (before.isEmpty()) {
      return Optional.of("joined the cluster");
    } else if (before.get().fenced() != now.fenced()) {
      return Optional.of(
          now.fenced() ? "is down" : served.contains(now.id()) ? "is back" : "is ready");
    } else if (before.get().draining() != now.draining()) {
      return Optional.of(now.draining() ? "is being drained" : "can host replicas again");
    }
    return Optional.empty();
  }

  /** Names the settings only: their values need another right than events do. */
  private void onSettings(StoredSettings before, StoredSettings now, Optional<NodeId> node) {
    String whom = node.map(id -> "node " + id).orElse("the cluster");
    for (String name : changed(before.of(node), now.of(node))) {
      String change = now.of(node).containsKey(name) ? "set" : "unset";
      add("node", "%s was %s for %s".formatted(name, change, whom), Resource.CLUSTER);
    }
  }

  /** The names of the settings that differ, sorted. */
  static Set<String> changed(Map<String, String> before, Map<String, String> now) {
    Set<String> names = new TreeSet<>(now.keySet());
    names.addAll(before.keySet());
    names.removeIf(name -> Objects.equals(before.get(name), now.get(name)));
    return names;
  }

  private void add(TopicImage topic, String change) {
    String name = topic.name().value();
    add("topic", name + " " + change, Resource.topic(name));
  }

  private void onChange(TopicImage before, TopicImage now) {
    for (String name : changed(before.settings().given(), now.settings().given())) {
      String old = before.settings().given().getOrDefault(name, "its default");
      String value = now.settings().given().getOrDefault(name, "its default");
      add(now, "has %s=%s, before: %s".formatted(name, value, old));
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
      String leader = first.leader().map(node -> "node " + node + " leads").orElse("no node leads");
      add(
          "leader",
          moved.size() == 1
              ? "%s partition %s of %s".formatted(leader, first.partition(), name)
              : "%s partitions of %s changed leaders".formatted(moved.size(), name),
          Resource.topic(name));
    }
  }
}
