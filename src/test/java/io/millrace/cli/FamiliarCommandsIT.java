package io.millrace.cli;

import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands as users of rpk and kcat type them. */
class FamiliarCommandsIT {
  @TempDir private static Path folder;
  private static CommandBroker broker;

  @BeforeAll
  static void start() {
    broker = new CommandBroker(folder, "group.initial.rebalance.delay.ms", "0");
    done("topic create times other -p 2 -r 1 -c retention.ms=-1");
    String records =
        """
        {"timestampMs":1000000000000,"value":"2001"}
        {"timestampMs":1600000000000,"value":"2020"}
        {"timestampMs":%d,"value":"recent"}
        """
            .formatted(System.currentTimeMillis() - 7_200_000);
    broker.pass(utf8(records), "topic produce times -p 1 --input records".split(" "));
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static String done(String line) {
    return broker.done(line.split(" "));
  }

  @ParameterizedTest
  @CsvSource({
    "-o beginning -c 1, 2001",
    "-o -1 -c 1, recent",
    "'-o 1 -p 1 -c 1', 2020",
    "-o s@1500000000000 -c 1, 2020",
    "-o @1500000000 -c 1, 2020",
    "-o @-1d -c 1, recent",
    "--from 1h90m -c 1, recent",
    "--from 1h, ''",
    "--from 2010-01-01 --until 1d, 2020"
  })
  void shouldReadFromWhereItIsTold(String options, String value) {
    assertThat(done("topic consume times --template %s " + options)).isEqualTo(value);
  }

  @Test
  void shouldWriteKeysAndHeaders() {
    // when
    broker.pass(utf8("v"), "produce other -k -Kx7 -p 1 -z gzip -H a:b:c -H d=e:f".split(" "));

    // then
    assertThat(done("consume other -p 0,1 -c 1 --template %p|%k|%h"))
        .isEqualTo("1|-Kx7|a=b:c,d=e:f");
  }

  @Test
  void shouldMoveAGroupInAllItsTopics() {
    // given
    done("group seek g --to end --topics times,other");

    // when
    String moved = done("group seek g --to 1500000000");

    // then
    assertThat(moved).contains("times", "other");
    assertThat(done("consume times -g g -c 1 --template %s")).isEqualTo("2020");
    assertThat(broker.talk("group", "seek", "g", "--to", "5").err()).contains("group reset");
    assertThat(broker.talk("group", "seek", "none", "--to", "end").exitCode()).isOne();
  }

  @Test
  void shouldShowTheStatusAsInfo() {
    assertThat(done("cluster info")).contains("nodes: 1, all alive");
  }

  @Test
  void shouldManageTopicsWithTheOptionsOfTheirNeighbours() {
    assertThat(done("topic create a --dry-run --output json"))
        .contains("\"name\":\"a\"", "\"created\":false");
    done("topic create a -c retention.ms=7d");
    assertThat(done("topic create a b --if-not-exists")).contains("exists: a", "created: b");
    done("topic alter a -c retention.bytes=10GiB -p 2");
    assertThat(done("topic describe a"))
        .contains("retention.ms=604800000", "retention.bytes=10737418240");
    assertThat(done("topic delete a missing b --if-exists").lines())
        .containsExactly("deleted: a", "deleted: b");
    done("group seek internal --to end --topics times");
    assertThat(done("topic list --exclude-internal")).contains("times").doesNotContain("__");
    assertThat(broker.talk("queue", "delete", "internal").exitCode()).isOne();
    done("quota set --client-id c producer_byte_rate=1MiB");
    assertThat(done("quota list")).contains("1048576");
    assertThat(done("schema list")).contains("SUBJECT");
  }

  @Test
  void shouldContinueAfterALineThatIsNoJson() {
    // given
    done("topic create resumed");

    // when
    broker.pass(
        utf8("{\"id\":1}\noops\n{\"id\":3}\n"),
        "produce resumed --key-field id --from-line 3".split(" "));

    // then
    assertThat(done("consume resumed --output json").lines())
        .singleElement()
        .asString()
        .contains("\"key\":\"3\"");
  }
}
