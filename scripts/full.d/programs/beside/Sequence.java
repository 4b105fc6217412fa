package beside;

import static org.apache.kafka.common.protocol.ApiKeys.*;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/** The requests of one seed. Each goes to both brokers, and later ones are drawn from Kafka's answers, as a client would make them. */
final class Sequence implements AutoCloseable {

  /** Ends a sequence after which the brokers may hold different state. */
  static final class Diverged extends RuntimeException {}

  private static final Set<ApiKeys> MAY_LEAVE_GROUPS = Set.of(OFFSET_COMMIT, TXN_OFFSET_COMMIT, OFFSET_DELETE, END_TXN, INIT_PRODUCER_ID,
      DELETE_TOPICS);

  final Broker kafka;
  final Broker millrace;
  private final long seed;
  private final Random random;
  private final Report report;
  private final List<String> history = new ArrayList<>();
  private String mistake;

  Sequence(long seed, int kafkaPort, int millracePort, Report report) {
    this.seed = seed;
    this.report = report;
    // Neighbouring seeds begin with nearly the same numbers.
    random = new Random(new Random(seed).nextLong());
    kafka = new Broker(kafkaPort, name(""));
    millrace = new Broker(millracePort, name(""));
  }

  /** A name that no other sequence uses. */
  String name(String name) {
    return "s" + seed + "-" + name;
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  boolean oneIn(int times) {
    return below(times) == 0;
  }

  @SafeVarargs
  final <T> T any(T... values) {
    return values[below(values.length)];
  }

  <T> T anyOf(List<T> values) {
    return values.get(below(values.size()));
  }

  /** Some of the values, at least one. */
  <T> List<T> some(List<T> values) {
    int sure = below(values.size());
    return Stream.iterate(0, i -> i + 1).limit(values.size()).filter(i -> i == sure || oneIn(2)).map(values::get).toList();
  }

  /** Whether to make this mistake. A request has one at most, since the protocol does not say which of two is reported. */
  boolean errs(String what) {
    return errs(what, 20);
  }

  boolean errs(String what, int oneIn) {
    if (mistake != null || !oneIn(oneIn)) {
      return false;
    }
    mistake = what;
    return true;
  }

  /** The right value, or by mistake one of the others. */
  @SafeVarargs
  final <T> T or(String what, T right, T... wrong) {
    return errs(what) ? any(wrong) : right;
  }

  /** Any version that both brokers have. */
  int version(ApiKeys api) {
    return anyOf(report.versions(api));
  }

  int version(ApiKeys api, int from, int to) {
    return anyOf(report.versions(api).stream().filter(version -> version >= from && version <= to).toList());
  }

  Fields send(ApiKeys api, Object... fields) {
    return send(api, version(api), Fields.of(fields));
  }

  Fields send(ApiKeys api, int version, Fields fields) {
    return send(new Request(api, version, fields));
  }

  /** Sends a request to both brokers and compares; returns Kafka's answer. */
  Fields send(Request request) {
    Request told = note(request);
    Fields answer = compare(told, kafka.answer(told), millrace.answer(told));
    if (MAY_LEAVE_GROUPS.contains(request.api())) {
      deleteBareGroups();
    }
    return answer;
  }

  /** Sends a request that shows state, and ends the sequence if that differs, even in a known way. */
  void endIfDifferent(ApiKeys api, Object... fields) {
    Request request = note(new Request(api, version(api), Fields.of(fields)));
    Fields ofKafka = kafka.answer(request);
    Fields ofMillrace = millrace.answer(request);
    compare(request, ofKafka, ofMillrace);
    if (Difference.between(request, ofKafka, ofMillrace).stream().anyMatch(difference -> !difference.isAt(".*error_message"))) {
      throw new Diverged();
    }
  }

  /** Deletes the groups that Kafka keeps although they have neither members nor offsets, so that the sequence can go on. */
  void deleteBareGroups() {
    Request list = new Request(LIST_GROUPS, 0, new Fields());
    Fields ofKafka = kafka.answer(list);
    Fields ofMillrace = millrace.answer(list);
    if (!Difference.between(list, ofKafka, ofMillrace).isEmpty()) {
      compare(note(list), ofKafka, ofMillrace);
      kafka.ask(DELETE_GROUPS, 0, "groups_names",
          ofKafka.list("groups").stream().map(group -> group.get("group_id")).filter(id -> !ofMillrace.has("group_id", id)).toList());
    }
  }

  /** Adds a request to the history; returns it with the mistake that was made in it. */
  Request note(Request request) {
    Request told = mistake == null ? request : request.with("mistake", mistake);
    mistake = null;
    history.add(told.toString());
    return told;
  }

  Fields compare(Request request, Fields ofKafka, Fields ofMillrace) {
    report.count(request);
    String answer = ofKafka.toString();
    history.add("    " + answer.substring(0, Math.min(answer.length(), 600)));
    List<Difference> differences = Difference.between(request, ofKafka, ofMillrace);
    differences.forEach(difference -> report.judge(difference, seed, history));
    if (differences.stream().anyMatch(Difference::diverges)) {
      throw new Diverged();
    }
    return ofKafka;
  }

  void fail(RuntimeException failure) {
    report.fail(failure.toString().replaceAll(" v\\d+ .*", ""), failure.toString(), seed, history);
  }

  /** Removes what would show in the answers of later sequences, or slow them down. */
  @Override
  public void close() {
    for (Broker broker : List.of(kafka, millrace)) {
      try (broker) {
        broker.reconnect();
        broker.ask(DELETE_TOPICS, 5, "topic_names", broker.topics().stream().map(topic -> topic.get("name")).toList(), "timeout_ms", 30_000);
        AccessRequests.removeAll(broker);
      }
    }
  }
}
