package io.millrace.cli;

import static io.millrace.cli.CommandBroker.numbers;
import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProducerRecord;
import io.millrace.testing.Await;
import io.millrace.testing.LongRun;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands and the program of docs/build/event-sourcing.md, on a broker with an object store.
 */
final class EventSourcingGuideIT {
  private static final String COMMAND = "scripts/millrace ";
  private static final List<String> IDS = IntStream.range(0, 20).mapToObj(i -> "a" + i).toList();

  @TempDir private static Path classes;
  private static URLClassLoader loader;
  @TempDir private Path folder;

  @BeforeAll
  static void compile() throws IOException {
    String[] arguments = {
      "-proc:none",
      "-cp",
      System.getProperty("java.class.path"),
      "-d",
      classes.toString(),
      "docs/examples/Accounts.java"
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    loader = new URLClassLoader(new URL[] {classes.toUri().toURL()});
  }

  @AfterAll
  static void closeLoader() throws IOException {
    loader.close();
  }

  /** An instance of the guide's program. */
  private static final class Program implements AutoCloseable {
    final BlockingConsumer consumer;
    final BlockingProducer producer;
    private final Object accounts;

    Program(CommandBroker broker) throws ReflectiveOperationException {
      consumer = BlockingConsumer.open(Map.of("bootstrap.servers", broker.address()));
      producer = BlockingProducer.open(Map.of("bootstrap.servers", broker.address()));
      accounts = loader.loadClass("Accounts").getConstructors()[0].newInstance(consumer, producer);
    }

    Object call(String name, Object... arguments) throws ReflectiveOperationException {
      Method method =
          Stream.of(accounts.getClass().getDeclaredMethods())
              .filter(each -> each.getName().equals(name))
              .findFirst()
              .orElseThrow();
      method.setAccessible(true);
      return method.invoke(accounts, arguments);
    }

    void deposit(List<String> ids, long amount) throws ReflectiveOperationException {
      for (String id : ids) {
        assertThat(call("book", call("load", id), amount)).isEqualTo(true);
      }
    }

    /** The accounts as text, with their balances and versions. */
    List<String> describe(List<String> ids) throws ReflectiveOperationException {
      List<String> all = new ArrayList<>();
      for (String id : ids) {
        all.add(call("load", id).toString());
      }
      return all;
    }

    List<Integer> partitions(List<String> ids) throws InterruptedException {
      List<Integer> all = new ArrayList<>();
      for (String id : ids) {
        all.add(producer.latest("accounts", id).orElseThrow().partition());
      }
      return all;
    }

    String row(String id) throws InterruptedException {
      return producer.latest("balances-2", id).map(ConsumerRecord::valueText).orElse("none");
    }

    @Override
    public void close() {
      consumer.close();
      producer.close();
    }
  }

  /** A broker whose local retention deletes all that it may. */
  private CommandBroker broker(String data) {
    return BackedUpBrokers.broker(
        folder.resolve(data),
        folder.resolve("bucket"),
        "topic.defaults.local.retention.bytes",
        "0",
        "topic.defaults.segment.bytes",
        "1024",
        "log.retention.check.interval.ms",
        "100");
  }

  /** The commands of a section, each as its words. */
  private static List<String[]> commands(String section) throws IOException {
    String guide = Files.readString(Path.of("docs/build/event-sourcing.md"));
    return guide
        .split("\n## " + section + "\n")[1]
        .split("\n## ")[0]
        .lines()
        .map(String::strip)
        .filter(line -> line.startsWith(COMMAND))
        .map(line -> line.substring(COMMAND.length()).split(" "))
        .toList();
  }

  private static void run(CommandBroker broker, List<String[]> commands) {
    assertThat(commands).isNotEmpty();
    for (String[] words : commands) {
      CommandResult result = broker.talk(words);
      assertThat(result.exitCode()).as("%s: %s", List.of(words), result.err()).isZero();
    }
  }

  @Test
  @LongRun
  void shouldKeepAllAccountsThroughNewPartitionsAndARestore() throws Exception {
    // given
    List<String[]> backup = commands("Backup and restore");
    List<String> newIds = IDS.stream().map(id -> "new-" + id).toList();
    List<String> accounts;
    try (CommandBroker broker = broker("first")) {
      run(broker, commands("Create the topic"));
      run(broker, commands("Durability"));
      List<Integer> partitions;
      try (Program program = new Program(broker)) {
        for (int i = 0; i < 5; i++) {
          program.deposit(IDS, 10);
        }
        partitions = program.partitions(IDS);
      }
      run(broker, backup.subList(0, 2));
      assertThat(broker.talk("why", "topic", "accounts").out()).contains("has no effect");
      assertThat(broker.talk("topic", "alter", "accounts", "--partitions", "12").err())
          .contains("Stop its writers, turn the index off");

      // when
      run(broker, commands("Add partitions"));
      try (Program program = new Program(broker)) {
        program.deposit(IDS, 1);
        program.deposit(newIds, 1);
        assertThat(program.partitions(IDS)).isEqualTo(partitions);
        assertThat(program.partitions(newIds)).anyMatch(partition -> partition >= 6);
        accounts = program.describe(IDS);
      }
      run(broker, backup.subList(1, 2));
    }
    try (CommandBroker broker = broker("second");
        Program program = new Program(broker)) {
      run(broker, List.<String[]>of(withForce(backup.get(2))));

      // then
      assertThat(Await.until(() -> program.describe(IDS)))
          .isEqualTo(accounts)
          .allMatch(account -> account.contains("balance=51,"));
      program.deposit(IDS, -51);
      assertThat(broker.values("accounts").lines()).hasSize(8 * IDS.size());
    }
  }

  /** Saves the seconds in which a restore waits for a sign of the stopped broker. */
  private static String[] withForce(String[] words) {
    return Stream.concat(Stream.of(words), Stream.of("--force")).toArray(String[]::new);
  }

  @Test
  @LongRun
  void shouldEndTheRetryLoopAndRebuildTheReadModelAfterATombstoneAndAnErasure() throws Exception {
    try (CommandBroker broker = broker("data");
        Program program = new Program(broker);
        Program projection = new Program(broker)) {
      // given
      run(broker, commands("Create the topic"));
      program.deposit(List.of("ann", "bob", "cy", "cy"), 100);
      Object stale = program.call("load", "ann");
      program.producer.send(ProducerRecord.ofText("accounts", "ann", null)).get();
      program.producer.send(ProducerRecord.ofText("accounts", "bob", null)).get();

      // when // then
      assertThat(program.call("book", stale, -10L)).isEqualTo(false);
      assertThat(program.call("book", stale, 5L)).isEqualTo(true);
      List<String[]> rebuild = commands("Rebuild a read model");
      run(broker, rebuild.subList(0, 1));
      try (var worker =
          (AutoCloseable) projection.call("project", broker.address(), "balances-2")) {
        assertThat(worker).isNotNull();
        awaitRows(program, "5", "none", "200");
        run(broker, rebuild.subList(1, 2));
        Object erased = program.call("load", "ann");
        run(broker, commands("Erase an account"));
        awaitRows(program, "none", "none", "200");
        assertThat(program.call("book", erased, -1L)).isEqualTo(false);
        assertThat(program.call("book", erased, 7L)).isEqualTo(true);
        awaitRows(program, "7", "none", "200");
      }
    }
  }

  private static void awaitRows(Program program, String... ofAnnBobAndCy) {
    Await.until(
        () -> {
          List<String> rows = List.of(program.row("ann"), program.row("bob"), program.row("cy"));
          Await.require(rows.equals(List.of(ofAnnBobAndCy)), "the rows are " + rows);
          return rows;
        });
  }

  @Test
  @LongRun
  void shouldRefuseAnIndexForATopicWhoseRecordsHaveLeftTheNode() {
    try (CommandBroker broker = broker("data")) {
      // given
      broker.done("topic", "create", "old", "-p", "1", "-c", "remote.storage.enable=true");
      for (int i = 0; i < 3; i++) {
        broker.pass(utf8(numbers(50 * i, 50 * i + 50)), "produce", "old");
      }
      run(broker, List.<String[]>of(new String[] {"cluster", "backup"}));

      // when // then
      Await.until(
          () -> {
            String error =
                broker.talk("topic", "alter", "old", "-c", "key.index.enable=true").err();
            Await.require(error.contains("lacks the offsets 0 to"), error);
            return error;
          });
      assertThat(broker.values("old")).isEqualTo(numbers(0, 150));
    }
  }
}
