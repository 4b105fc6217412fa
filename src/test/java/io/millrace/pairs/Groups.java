package io.millrace.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.Problem.Kind;
import io.millrace.pairs.Message.Stored;
import io.millrace.pairs.Way.Can;
import io.millrace.testing.Http;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The groups of a {@link Trial}: their lag in each place that reports it, and {@code why}. */
final class Groups {
  /** More than the age of a kept report, and less than the time between two writes' records. */
  private static final long AGE_TOLERANCE_MS = TimeUnit.MINUTES.toMillis(2);

  private final Trial trial;
  private final Http admin;
  private final String prefix;
  private final Cluster origin;

  /**
   * @param prefix of their names
   * @param origin the cluster at which their offsets are committed; a mirror gets them by its link
   */
  Groups(Trial trial, String prefix, Cluster origin) {
    this.trial = trial;
    this.prefix = prefix;
    this.origin = origin;
    this.admin = trial.admin().http();
  }

  private final class Group {
    private final String name;
    private final Map<Model, Long> positions = new HashMap<>();
    private boolean hasMember;

    /** It is remembered for a day. */
    private long missed;

    Group(String role, ToLongFunction<Model> position) throws Exception {
      name = prefix + role;
      Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
      for (Model model : trial.models()) {
        positions.put(model, position.applyAsLong(model));
        offsets.put(trial.partition(model), new OffsetAndMetadata(positions.get(model)));
      }
      origin.kafka().alterConsumerGroupOffsets(name, offsets).all().get();
      missed = sum(Model::missed);
      if (missed > 0) {
        trial.findings().expect("topic " + trial.topic(), Kind.GROUP_MISSED_RECORDS);
      }
    }

    long sum(ToLongBiFunction<Model, Long> figure) {
      return trial.models().stream()
          .mapToLong(model -> figure.applyAsLong(model, positions.get(model)))
          .sum();
    }

    /** The high watermark minus the position, in each partition. */
    List<Long> byKafkasFormula() {
      return trial.models().stream().map(model -> model.end() - positions.get(model)).toList();
    }

    @Override
    public String toString() {
      return name + " at " + trial.models().stream().map(positions::get).toList();
    }
  }

  void check() throws Exception {
    Group slow =
        new Group("slow", model -> model.partition() == 0 ? 0 : trial.between(0, model.end(true)));
    Group done = new Group("done", model -> model.lastRecord() + 1);
    Group any = new Group("any", model -> trial.between(model.start(), model.end()));
    Group atEnd = new Group("end", Model::end);
    List<Group> groups = List.of(slow, done, any, atEnd);
    for (Group group : groups) {
      checkDescription(group);
      checkWhy(group);
    }
    checkList(groups);
    checkMetrics(groups);
    if (trial.drawn().reader() == Way.COMMANDS || trial.drawn().writer() == Way.COMMANDS) {
      checkCommands(trial.oneOf(slow, done, any));
    }
    checkKafka(trial.oneOf(slow, done, any));
    if (trial.drawn().reader().can(Can.JOIN)) {
      checkMember(slow);
      if (trial.has(Row.TRANSACTIONS)) {
        // This member gets no record, and must still commit the offsets behind the markers.
        checkMember(done);
      }
    }
  }

  private void checkMember(Group group) throws Exception {
    boolean filters = trial.has(Row.FILTERS) && trial.drawn().reader().can(Can.FILTER);
    Filter filter = filters ? new Filters(trial).draw() : Filter.NONE;
    List<Stored> expected = new ArrayList<>();
    for (Model model : trial.models()) {
      expected.addAll(filter.apply(model.read(group.positions.get(model), true)));
      group.positions.put(model, model.end(true));
    }
    List<Stored> read =
        trial
            .reader()
            .readAsMember(
                group.name,
                filter,
                () -> {
                  group.hasMember = true;
                  checkDescription(group);
                  checkWhy(group);
                  group.hasMember = false;
                });
    assertThat(read.stream().sorted(Comparator.comparingInt(Stored::partition)))
        .as("the records of a member with %s", filter)
        .isEqualTo(expected);
    checkDescription(group);
    checkWhy(group);
    if (group.missed > 0) {
      trial.findings().expect("topic " + trial.topic(), Kind.RECORDS_MISSED);
    }
  }

  /** A node that is short of time leaves out the search for the first unread record. */
  private void checkDescription(Group group) {
    Trial.eventually(() -> assertDescription(group));
  }

  /** The reader asks, with no more rights than reading needs. */
  private void assertDescription(Group group) throws IOException {
    JsonObject described = trial.reader().login.http().get("/v1/groups/" + group.name);
    assertFigures(group, described);
    for (Model model : trial.models()) {
      JsonObject partition = Http.objects(described, "partitions").get(model.partition());
      long position = group.positions.get(model);
      assertThat(Stream.of("position", "startOffset", "lag", "behindTransaction"))
          .as("%s in %s", group, partition)
          .map(name -> Http.number(partition, name))
          .containsExactly(
              position, model.start(), model.lag(position), model.behindTransaction(position));
    }
  }

  private void checkList(List<Group> groups) {
    Trial.eventually(
        () -> {
          Map<String, JsonObject> listed = new HashMap<>();
          Http.objects(admin.get("/v1/groups"), "groups")
              .forEach(each -> listed.put(each.getString("name"), each));
          groups.forEach(group -> assertFigures(group, listed.get(group.name)));
        });
  }

  /** Each node has the series of the groups that it coordinates. */
  private void checkMetrics(List<Group> groups) {
    Trial.eventually(
        () -> {
          List<String> series = trial.cluster().groupMetrics();
          for (Group group : groups) {
            assertThat(Stream.of("lag_records", "behind_transaction_records"))
                .as("the metrics of %s", group)
                .map(name -> (long) metric(series, name, group))
                .containsExactly(group.sum(Model::lag), group.sum(Model::behindTransaction));
            assertAge(group, (long) (1_000 * metric(series, "lag_seconds", group)));
          }
        });
  }

  private static double metric(List<String> series, String name, Group group) {
    String start = "millrace_group_%s{group=\"%s\"".formatted(name, group.name);
    List<String> found = series.stream().filter(line -> line.startsWith(start)).toList();
    assertThat(found).as(start).hasSize(1);
    return Double.parseDouble(found.get(0).substring(found.get(0).lastIndexOf(' ')));
  }

  private void assertFigures(Group group, JsonObject figures) {
    assertThat(Stream.of("lag", "behindTransaction"))
        .as("%s in %s", group, figures)
        .map(name -> Long.parseLong(figures.getString(name, name.equals("lag") ? "-1" : "0")))
        .containsExactly(group.sum(Model::lag), group.sum(Model::behindTransaction));
    assertAge(
        group, Long.parseLong(Objects.requireNonNullElse(figures.getString("behindMs"), "0")));
  }

  /** A group is as far behind as in its worst partition. */
  private void assertAge(Group group, long behindMs) {
    long nowMs = System.currentTimeMillis();
    long least = 0;
    long most = 0;
    for (Model model : trial.models()) {
      long position = group.positions.get(model);
      if (model.lag(position) > 0) {
        least = Math.max(least, nowMs - model.firstUnreadMs(position).max().orElseThrow());
        most = Math.max(most, nowMs - model.firstUnreadMs(position).min().orElseThrow());
      }
    }
    assertThat(behindMs).as("behindMs of %s", group).isBetween(least - AGE_TOLERANCE_MS, most);
  }

  private void checkCommands(Group group) throws IOException {
    String described = trial.reader().login.run("group describe " + group.name + " --output json");
    assertThat(Http.objects(new JsonObject(described), "partitions"))
        .as("%s in %s", group, described)
        .map(partition -> partition.getLong("lag"))
        .isEqualTo(group.byKafkasFormula());
    Trial.eventually(
        () -> {
          String answer = trial.admin().run("why group " + group.name + " --output json");
          assertWhy(group, new JsonObject(answer));
        });
  }

  /** Calculates as {@code kafka-consumer-groups.sh} does. */
  private void checkKafka(Group group) throws Exception {
    Admin kafka = trial.cluster().kafka();
    var committed =
        kafka.listConsumerGroupOffsets(group.name).partitionsToOffsetAndMetadata().get();
    Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
    trial.partitions().forEach(each -> latest.put(each, OffsetSpec.latest()));
    var ends = kafka.listOffsets(latest).all().get();
    assertThat(trial.partitions())
        .as("the lag of %s for Kafka's tools", group)
        .map(each -> ends.get(each).offset() - committed.get(each).offset())
        .isEqualTo(group.byKafkasFormula());
  }

  private void checkWhy(Group group) {
    Trial.eventually(() -> assertWhy(group, admin.why("group " + group.name)));
  }

  private static void assertWhy(Group group, JsonObject answer) {
    long lag = group.sum(Model::lag);
    long waiting = group.sum(Model::behindTransaction);
    String text = answer.getString("text");
    if (group.missed > 0 && !(group.hasMember && waiting > 0)) {
      Findings.assertIs(answer, Kind.GROUP_MISSED_RECORDS);
      assertThat(text).contains("has missed " + group.missed + " record");
    } else if (lag + waiting > 0) {
      Findings.assertIs(answer, group.hasMember ? Kind.GROUP_BEHIND : Kind.NO_MEMBERS);
      assertThat(text)
          .as("%s", group)
          .containsPattern(
              "Its lag is "
                  + lag
                  + " records?"
                  + (waiting == 0 ? "\\." : ", and " + waiting + " record"));
    } else {
      Findings.assertIs(answer, null);
    }
  }
}
