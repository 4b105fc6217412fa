package io.millrace.aging;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * An application whose keys come and go in a compacted topic, which it compares with its own map.
 */
final class Accounts implements Pace.Application {
  private static final String TOPIC = "accounts";
  private static final int LIFE_ROUNDS = 20;

  private final Login login;
  private final Tallies tallies;
  private final Map<String, String> expected = new HashMap<>();
  private int round;

  Accounts(Login login, Tallies tallies) throws IOException, InterruptedException {
    this.login = login;
    this.tallies = tallies;
    Cluster.createTopic(
        login,
        TOPIC,
        "cleanup.policy",
        "compact",
        "key.index.enable",
        "true",
        "remote.storage.enable",
        "true");
  }

  @Override
  public void run(Pace pace) throws Exception {
    try (KafkaProducer<String, String> producer = login.producer()) {
      while (pace.next()) {
        write(producer);
        if (++round % LIFE_ROUNDS == 0) {
          compare();
        }
      }
    }
  }

  /** A round that fails is repeated. The first keys are written once, and must outlast the run. */
  private void write(KafkaProducer<String, String> producer) throws Exception {
    Map<String, String> changes = new HashMap<>();
    for (int key = round; key < round + LIFE_ROUNDS; key++) {
      changes.put("passing-" + key, key == round ? null : "round " + round);
    }
    if (round < LIFE_ROUNDS) {
      changes.put("lasting-" + round, "kept");
    }
    List<Future<?>> answers = new ArrayList<>();
    changes.forEach(
        (key, value) -> answers.add(producer.send(new ProducerRecord<>(TOPIC, key, value))));
    for (Future<?> answer : answers) {
      answer.get();
    }
    changes.forEach((key, value) -> expected.compute(key, (same, before) -> value));
  }

  private void compare() throws IOException, InterruptedException {
    Map<String, String> table = new HashMap<>();
    Residents.readToEnd(login, TOPIC, new HashMap<>(), table::put);
    tallies.countGone(Event.TOMBSTONE_EXPIRED, table.keySet());
    table.values().removeIf(Objects::isNull);
    if (!table.equals(expected)) {
      throw new AssertionError("the table is " + table + ", expected " + expected);
    }
    String key = "passing-" + round;
    String latest = login.get("/v1/topics/" + TOPIC + "/keys/" + key);
    if (!latest.contains('"' + expected.get(key) + '"')) {
      throw new AssertionError("the key index has " + latest + ", expected " + expected.get(key));
    }
    tallies.count(Event.TABLE_COMPARED);
  }
}
