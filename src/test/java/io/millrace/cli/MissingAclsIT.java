package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.BlockingAdmin;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Transaction;
import io.millrace.endpoint.Listener;
import io.millrace.model.TopicName;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The way from reported to enforced ACLs, in a cluster whose clients generate their ids. */
final class MissingAclsIT {
  @TempDir private Path folder;
  private TestNodes nodes;
  private Path login;

  @Test
  void shouldListTheAclsOfAllNodesThatSufficeAfterARestart() throws Exception {
    String password = Files.writeString(folder.resolve("password"), "secret-enough").toString();
    try (TestNodes cluster = TestNodes.start(folder, 3, Map.of("security.mode", "report"))) {
      // given
      nodes = cluster;
      login =
          nodes.ids().stream()
              .map(node -> nodes.data(node).resolve("admin.properties"))
              .filter(Files::exists)
              .findFirst()
              .orElseThrow();
      assertThat(run("user", "create", "app", "--password-file", password).exitCode()).isZero();
      try (BlockingAdmin application = BlockingAdmin.open(settings(2))) {
        application.createTopic(new TopicName("bids"));
      }
      commit(2, "judge-" + UUID.randomUUID());
      commit(3, "judge-" + UUID.randomUUID());
      commit(3, "");

      // when
      CommandResult table = run("acl", "missing");
      Path file =
          Files.writeString(folder.resolve("acls.yaml"), run("acl", "missing", "--yaml").out());
      CommandResult applied = run("apply", file.toString());

      // then
      assertThat(table.out().lines().skip(1).map(row -> row.replaceAll(" +", " ")))
          .containsExactly(
              "app write bids * allow",
              "app create bids * allow",
              "app write transactional-id:judge-* * allow",
              "app write transactional-id:millrace-* * allow");
      assertThat(table.err()).contains("'transactional-id:judge-*' stands for generated names");
      assertThat(applied.exitCode()).as(applied.err()).isZero();
      assertThat(run("acl", "missing").out().lines()).hasSize(1);
      nodes.stop(List.of(3));
      assertThat(run("acl", "missing", "--yaml").out()).contains("lacks the clients of node 3");
      assertSufficeWhenEnforced();
    }
  }

  private void assertSufficeWhenEnforced() throws Exception {
    nodes.begin(3, "security.mode", "enforce");
    nodes.awaitReady(3);
    assertThat(run("acl", "missing").err())
        .contains("lacks the clients of node 3", "security.mode=report")
        .hasLineCount(1);
    commit(3, "judge-" + UUID.randomUUID());
    commit(3, "");
    assertThatThrownBy(() -> commit(3, "clerk-" + UUID.randomUUID()))
        .hasMessageContaining("its ACL should be for 'clerk-*'");
    assertThat(run("why", "client", "app").out())
        .contains("millrace acl add app write 'transactional-id:clerk-*'");
  }

  private CommandResult run(String... words) {
    return TerminalRun.result(
        Stream.concat(
                Stream.of(words),
                Stream.of("-b", nodes.address(1, Listener.TCP), "--login", login.toString()))
            .toArray(String[]::new));
  }

  private Map<String, String> settings(int node) {
    return Map.of(
        "bootstrap.servers", nodes.address(node, Listener.TCP),
        "node.discovery.enable", "false",
        "sasl.username", "app",
        "sasl.password", "secret-enough");
  }

  private void commit(int node, String transactionalId) throws Exception {
    try (BlockingProducer producer =
        BlockingProducer.open(
            SettingPairs.over(settings(node), "transactional.id", transactionalId))) {
      Transaction bid = Transaction.of(List.of(ProducerRecord.ofText("bids", null, "1")));
      assertThat(producer.sendTransaction(bid)).hasSize(1);
    }
  }
}
