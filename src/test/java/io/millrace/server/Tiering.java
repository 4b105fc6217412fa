package io.millrace.server;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/** An {@link Operator}'s work with tiered topics, and the accidents of their store. */
final class Tiering {
  private static final long UPLOADED_MS = 10_000;
  private static final long REFILLED_MS = 90_000;

  /** The time in which every node has made a round of retention, and the controller a backup. */
  private static final long ROUND_MS = 4_000;

  private final OperatorWorld world;
  private final Operator operator;
  private final Random random;

  Tiering(OperatorWorld world, Operator operator) {
    this.world = world;
    this.operator = operator;
    this.random = world.random();
  }

  /** Turns tiering on, and returns whether some new records were uploaded in time. */
  boolean turnOn(TopicName topic, boolean isLocalShort) {
    Map<String, String> changes = new TreeMap<>(world.deletions().localRetention(isLocalShort));
    changes.put("remote.storage.enable", "true");
    changes.put("remote.log.copy.disable", "false");
    return operator.alter(topic, changes) && upload(topic);
  }

  /** Writes to a topic, and returns whether some of that was uploaded in time. */
  boolean upload(TopicName topic) {
    int before = world.ledger().newest();
    List<PartitionId> partitions = operator.partitionsOf(topic);
    partitions.forEach(id -> world.clients().burst(id, 8));
    return world.await(
        () ->
            partitions.stream()
                .flatMap(id -> world.image().tier(id).stream())
                .anyMatch(pointer -> world.store().records(pointer).length() > before + 1),
        UPLOADED_MS);
  }

  /** Ends the uploads, often beside a replica that began behind them, and lets each node lead. */
  void turnOff(TopicName topic, Accidents accidents) {
    if (turnOn(topic, random.nextInt(4) == 0) && random.nextInt(3) > 0) {
      if (random.nextInt(3) == 0) {
        accidents.happen(OperatorAction.REPLACE_DISK);
        world.pass(ROUND_MS);
      } else {
        operator.partitionsOf(topic).stream().limit(1).forEach(operator::renewSecondReplica);
      }
    }
    operator.alter(
        topic,
        random.nextInt(4) == 0
            ? Map.of(
                "remote.log.copy.disable",
                "true",
                "local.retention.ms",
                "-2",
                "local.retention.bytes",
                "-2")
            : Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true"));
    operator.restartOneByOne();
  }

  /** Lets the store be empty or an older copy while local retention comes due. */
  void replaceStore(TopicName topic, boolean isEmpty) {
    if (!turnOn(topic, random.nextInt(4) == 0)) {
      return;
    }
    Map<String, byte[]> objects = isEmpty ? Map.of() : world.store().copy();
    upload(topic);
    world.pass(random.nextInt(2_000));
    boolean isForGood =
        isEmpty && world.outages().areOver() && !world.hadAccident() && world.ledger().isAllLocal();
    world.store().replace(objects);
    if (random.nextInt(3) == 0) {
      operator.restartOneByOne();
    }
    world.pass(ROUND_MS);
    operator.alter(topic, world.deletions().localRetention(true));
    world.pass(ROUND_MS);
    if (isForGood) {
      world.store().claim();
      world.check(
          world.await(world.ledger()::isStoreWhole, REFILLED_MS),
          "Heals: the new store does not get the records that the nodes have");
    } else {
      world.store().putBack();
    }
  }

  /** Recovers from a node that has missed uploads, mostly while the store is not mounted. */
  void recoverBehindStore(TopicName topic, Accidents accidents) {
    if (!turnOn(topic, random.nextBoolean())) {
      return;
    }
    accidents.loseMajority(
        survivor -> {
          operator.stop(survivor);
          upload(topic);
        },
        () -> {
          if (random.nextInt(4) > 0) {
            world.store().replace(Map.of());
          }
        });
    world.pass(2 * ROUND_MS);
    world.store().putBack();
  }

  /** The reason why a partition's records are not uploaded although they should be. */
  Optional<String> flaw(PartitionId id) {
    SettingValues settings = world.image().topic(id.topicId()).orElseThrow().settings();
    List<Ledger.Entry> owed = world.ledger().owed(id);
    if (owed.isEmpty()
        || !settings.get(TopicSettings.REMOTE_STORAGE_ENABLE)
        || settings.get(TopicSettings.REMOTE_LOG_COPY_DISABLE)) {
      return Optional.empty();
    }
    long last = owed.get(owed.size() - 1).offset();
    return world.await(
            () -> world.image().tier(id).filter(at -> at.nextOffset() > last).isPresent(), ROUND_MS)
        ? Optional.empty()
        : Optional.of("offset " + last + " is not uploaded");
  }
}
