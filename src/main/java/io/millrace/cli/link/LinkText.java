package io.millrace.cli.link;

import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.Table;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.link.LinkDescription;
import io.millrace.model.link.LinkDescription.Mirror;
import io.millrace.model.link.MirrorImage.PartitionEnd;
import io.millrace.model.link.MirrorOrigin;
import io.millrace.model.link.MirrorState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Links as lines for a terminal. */
public final class LinkText {
  private LinkText() {}

  static List<String> list(List<LinkDescription> links) {
    Table table = new Table("LINK", "SOURCE", "STATE", "TOPICS", "LAG", "BEHIND-S", "CAUSE");
    links.forEach(
        link ->
            table.row(
                link.name(),
                link.source(),
                link.state().text(),
                link.mirrors().size(),
                known(link.lag()),
                seconds(link.behindMs()),
                link.cause()));
    return table.lines();
  }

  static List<String> describe(LinkDescription link) {
    List<String> lines = new ArrayList<>();
    lines.add("link %s from %s: %s".formatted(link.name(), link.source(), link.state().text()));
    new TreeMap<>(link.settings())
        .forEach(
            (name, value) ->
                add(
                    lines,
                    name.equals(LinkSettings.BOOTSTRAP_SERVERS.name())
                        ? ""
                        : "  " + name + "=" + value));
    new TreeMap<>(link.overrides())
        .forEach((name, value) -> add(lines, "  for its topics: " + name + "=" + value));
    if (link.status().syncedMs() >= 0) {
      lines.add(
          "topics and the offsets of %s groups were last copied at %s"
              .formatted(link.status().groups(), time(link.status().syncedMs())));
    }
    add(lines, link.status().problem().isEmpty() ? "" : "problem: " + link.status().problem());
    add(
        lines,
        link.status().waitsFor().isEmpty()
            ? ""
            : "the promotion waits: " + link.status().waitsFor());
    lines.addAll(mirrors(link.mirrors()));
    lines.addAll(notes(link));
    return lines;
  }

  public static String origin(MirrorOrigin of) {
    return "read-only mirror of %s%s, by link %s: %s"
        .formatted(
            of.sourceTopic(),
            of.source().isEmpty() ? "" : " at " + of.source(),
            of.link(),
            of.state().text());
  }

  /** A table of mirrors, and what those that have failed over lack. */
  static List<String> mirrors(List<Mirror> mirrors) {
    Table table = new Table("TOPIC", "STATE", "PARTITIONS", "LAG", "BEHIND-S", "CAUSE");
    mirrors.forEach(
        mirror ->
            table.row(
                mirror.topic(),
                mirror.state().text(),
                mirror.partitions().size(),
                known(mirror.lag()),
                seconds(mirror.behindMs()),
                mirror.cause()));
    List<String> lines =
        new ArrayList<>(mirrors.isEmpty() ? List.of("no topic is mirrored") : table.lines());
    mirrors.stream()
        .filter(mirror -> mirror.state() == MirrorState.FAILED_OVER)
        .forEach(mirror -> lines.addAll(missing(mirror)));
    return lines;
  }

  private static List<String> missing(Mirror mirror) {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < mirror.partitions().size(); i++) {
      PartitionEnd end = mirror.partitions().get(i).end();
      String partition = mirror.topic() + "-" + i;
      if (end.lag() == 0) {
        lines.add(
            "%s lacks the source's records from offset %s on, if it gets any: none known when it was last heard, at %s"
                .formatted(partition, end.endOffset(), time(end.heardMs())));
      } else if (end.lag() > 0) {
        lines.add(
            "%s lacks the source's records from offset %s on, at least %s; the source was last heard at %s"
                .formatted(partition, end.endOffset(), end.lag(), time(end.heardMs())));
      } else if (end.endOffset() >= 0) {
        lines.add(
            "%s lacks the source's records from offset %s on; its leader has never heard the source, so their number is not known"
                .formatted(partition, end.endOffset()));
      } else {
        lines.add(partition + " had no leader that told its end, so what it lacks is not known");
      }
    }
    return lines;
  }

  /** The topics and records that are not copied. */
  static List<String> notes(LinkDescription link) {
    List<String> lines = new ArrayList<>();
    new TreeMap<>(link.status().notes()).forEach((topic, note) -> add(lines, topic + ": " + note));
    for (Mirror mirror : link.mirrors()) {
      mirror
          .gaps()
          .forEach(
              gap ->
                  lines.add(
                      "%s-%s: the source had deleted offsets %s to %s before they were copied"
                          .formatted(
                              mirror.topic(),
                              gap.partition(),
                              gap.fromOffset(),
                              gap.endOffset() - 1)));
    }
    link.mirrors().stream()
        .filter(mirror -> link.status().stillWritten().contains(mirror.topic()))
        .forEach(
            mirror ->
                lines.add(
                    "%s: the source is still written to, and those records are not copied; its partitions ended here at the offsets %s"
                        .formatted(
                            mirror.topic(),
                            mirror.partitions().stream()
                                .map(partition -> known(partition.end().endOffset()))
                                .collect(Collectors.joining(", ")))));
    Set<String> unmirrored = new TreeSet<>(link.status().stillWritten());
    link.mirrors().forEach(mirror -> unmirrored.remove(mirror.topic()));
    unmirrored.forEach(
        topic -> add(lines, topic + ": the source has records in this topic, which has no mirror"));
    return lines;
  }

  /** Sentences may quote the source, which is not trusted with the terminal. */
  private static void add(List<String> lines, String line) {
    if (!line.isEmpty()) {
      lines.add(Escapes.show(line));
    }
  }

  private static String known(long number) {
    return number < 0 ? "-" : String.valueOf(number);
  }

  private static String seconds(long ms) {
    return known(ms < 0 ? ms : TimeUnit.MILLISECONDS.toSeconds(ms));
  }

  private static Instant time(long ms) {
    return Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.SECONDS);
  }
}
