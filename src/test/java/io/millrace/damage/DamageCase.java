package io.millrace.damage;

import io.millrace.damage.Sample.Stop;
import io.millrace.testing.Seeds;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.regex.Pattern;

/**
 * One damaged file or folder of one node, and the circumstances of the next start.
 *
 * @param target the path in the data directory
 * @param whole the victim's directory before the damage
 */
record DamageCase(
    Damage damage,
    Stop stop,
    int victim,
    Order order,
    String target,
    DirectoryCopy whole,
    DirectoryCopy damaged) {
  /** The founder, the last node to stop, and the node that does not vote. */
  private static final List<Integer> VICTIMS = List.of(1, 3, 4);

  /** The victim's place in the start of a cluster. */
  enum Order {
    FIRST,
    BETWEEN,
    LAST
  }

  /** Draws all but kind and damage; empty if this damage cannot happen to such a file. */
  static Optional<DamageCase> draw(
      Sample sample, FileKind kind, Damage damage, long seed, Pattern files) {
    Random random = Seeds.random(seed * 31 + (kind + " " + damage).hashCode());
    Order order = shuffled(List.of(Order.values()), random).get(0);
    List<Stop> stops = shuffled(List.of(Stop.values()), random);
    boolean isPresent = false;
    for (int victim : shuffled(sample.nodes.isCluster() ? VICTIMS : List.of(1), random)) {
      for (Stop stop : stops) {
        DirectoryCopy whole = sample.directory(victim, stop);
        for (String target : shuffled(kind.in(whole), random)) {
          isPresent = true;
          for (DirectoryCopy older : shuffled(sample.olderCopies(victim), random)) {
            DirectoryCopy damaged = damage.apply(whole, target, older, random);
            while (damage != Damage.OLDER_COPY
                && !addresses(whole).containsAll(addresses(damaged))) {
              damaged = damage.apply(whole, target, older, random);
            }
            if (!damaged.equals(whole)
                && !target.startsWith(Workload.QUIET)
                && files.matcher(target).find()) {
              return Optional.of(
                  new DamageCase(damage, stop, victim, order, target, whole, damaged));
            }
          }
        }
      }
    }
    if (!isPresent) {
      throw new AssertionError("the sample has no " + kind);
    }
    return Optional.empty();
  }

  /**
   * The addresses that a node would connect to. Damage may lose them or swap their nodes, but must
   * not make new ones: those would be other programs' ports and other hosts.
   */
  private static List<String> addresses(DirectoryCopy copy) {
    byte[] file = copy.entries().getOrDefault("nodes.properties", DirectoryCopy.NO_BYTES).array();
    Properties lines = new Properties();
    try {
      lines.load(new ByteArrayInputStream(file));
    } catch (IOException | IllegalArgumentException unreadable) {
      return List.of();
    }
    return lines.values().stream().map(String::valueOf).filter(value -> !value.isEmpty()).toList();
  }

  private static <T> List<T> shuffled(List<T> all, Random random) {
    List<T> shuffled = new ArrayList<>(all);
    Collections.shuffle(shuffled, random);
    return shuffled;
  }

  @Override
  public String toString() {
    return "'%s' of node %d, %s, starts %s".formatted(target, victim, stop, order);
  }
}
