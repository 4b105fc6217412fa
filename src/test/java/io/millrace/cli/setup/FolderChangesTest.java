package io.millrace.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.testing.SettingPairs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes of settings, in folders without certificates. */
final class FolderChangesTest {
  private static final String APPLY = "security.admin.password.apply";

  @TempDir private Path out;
  private Path first;

  @BeforeEach
  void writeSettings() throws IOException {
    SetupPlan plan =
        SetupPlan.EMPTY.with(
            new SetupRequest(
                List.of("a", "b"),
                SettingPairs.of("data.dir", "/data", "tcp.port", "7000"),
                Optional.empty(),
                false));
    Files.writeString(out.resolve("setup.json"), plan.toJson());
    for (PlannedNode node : plan.nodes()) {
      Path folder = Files.createDirectory(out.resolve(node.folder()));
      Files.writeString(folder.resolve(NodeSettings.FILE), NodeSettings.yaml(plan, node));
    }
    first = out.resolve("node-1/server.yaml");
  }

  @Test
  void shouldTakeTheFirstRunsSettingsAgainBesideANewOne() throws IOException {
    // given
    Files.writeString(first, Files.readString(first).replace("\"/data\"", "/mine"));
    Path config = Files.writeString(out.resolve("all.yaml"), "tcp.port: 7000\nnum.partitions: 6");

    // when
    CommandResult result = setup("--set=data.dir=/data", "--config=" + config);

    // then
    assertThat(result.err()).isEmpty();
    assertThat(first).content().contains("num.partitions: 6", "data.dir: /mine");
    setup("--set=data.dir=/other").assertFailed(1, "each node has its own data.dir");
    setup("--unset=data.dir").assertFailed(1, "each node has its own data.dir");
  }

  @Test
  void shouldLetAnOlderFolderKeepAChangedPassword() throws IOException {
    // given
    Files.writeString(first, Files.readString(first).replace(APPLY + ": \"changed\"\n", ""));

    // when
    CommandResult result = setup("--set=" + APPLY + "=changed");

    // then
    assertThat(result.err()).isEmpty();
    assertThat(result.out()).contains("node 1 on a").doesNotContain("node 2 on b");
    assertThat(first).content().contains(APPLY + ": \"changed\"");
    assertThat(setup("--set=" + APPLY + "=always").err()).contains("the setup decides");
  }

  @Test
  void shouldNameAFileThatASettingNeedsAndAFolderLacks() throws IOException {
    // given
    Files.writeString(out.resolve("node-1/aws"), "");

    // when
    CommandResult result = setup("--set=remote.storage.s3.credentials.file=${config.dir}/aws");

    // then
    assertThat(result.out())
        .containsOnlyOnce("missing: ")
        .contains(out.resolve("node-2/aws") + ", which remote.storage.s3.credentials.file names");
  }

  @Test
  void shouldWarnOnlyOfADefaultThatRetainsLess() {
    // given
    String name = "topic.defaults.retention.ms";
    assertThat(setup("--set=" + name + "=30d").out()).doesNotContain("warning");

    // when
    CommandResult result = setup("--unset=" + name);

    // then
    assertThat(result.out())
        .containsOnlyOnce("deletes records")
        .contains("millrace config unset " + name + " --dry-run");
  }

  @ParameterizedTest
  @CsvSource({
    "http.allowed.origins=https://a.example.org/, which no request would match",
    "http.allowed.hosts=https://a.example.org, which no request would match",
    "http.trusted.proxies=proxy, expected an IP address",
    "tls.protocols=TLSv1.1, expected one or more of TLSv1.3",
    "tls.client.auth=required, tls.client.ca.file is empty",
    "tls.sni.key.file=/etc/second.key, tls.sni.certificate.file is empty",
    "remote.storage.url=s3://bucket, names a bucket"
  })
  void shouldRefuseWhatAStartWouldRefuse(String setting, String reason) throws IOException {
    // given
    String before = Files.readString(first) + Files.readString(out.resolve("setup.json"));

    // when // then
    setup("--set", setting).assertFailed(1, reason);
    setup("--set", setting, "c").assertFailed(1, reason);
    setup("--set", setting, "--renew").assertFailed(1, reason);
    assertThat(Files.readString(first) + Files.readString(out.resolve("setup.json")))
        .isEqualTo(before);
    Path fresh = out.resolve("fresh");
    TerminalRun.result("cluster", "setup", "--out=" + fresh, "--set", setting, "a")
        .assertFailed(1, reason);
    assertThat(fresh).doesNotExist();
  }

  @Test
  void shouldReadOnlyTheFilesThatAFolderHas() throws IOException {
    // given
    Path broken = Files.writeString(out.resolve("node-2/clients.pem"), "no certificate");
    String asking = "--set=tls.client.auth=requested";

    // when // then
    setup(asking, "--set=tls.client.ca.file=${config.dir}/clients.pem")
        .assertFailed(1, broken + "' cannot be read");
    assertThat(first).content().doesNotContain("tls.client");
    CommandResult elsewhere =
        setup(
            asking,
            "--set=tls.client.ca.file=/etc/millrace/clients.pem",
            "--set=sasl.oauthbearer.issuers.file=/etc/millrace/issuers.yaml");
    assertThat(elsewhere.err()).isEmpty();
    assertThat(elsewhere.out()).contains("changed: " + first).doesNotContain("warning");
  }

  @Test
  void shouldOnlyWarnOfAProblemThatAFolderHadBefore() throws IOException {
    // given
    Files.writeString(first, Files.readString(first) + "http.allowed.origins: https://a.org/\n");

    // when
    CommandResult result = setup("--set=num.partitions=6");

    // then
    assertThat(result.out())
        .contains(
            "changed: " + first, "node 1 would not start with its folder: http.allowed.origins");
    assertThat(setup("--set=http.allowed.origins=https://a.org").out()).doesNotContain("warning");
  }

  @Test
  void shouldWarnOfRelativePaths() {
    // when
    CommandResult result =
        setup(
            "--set=remote.storage.url=backup",
            "--set=link.config.dir=${config.dir}/links",
            "--set=tls.client.ca.file=C:\\ca.pem");

    // then
    assertThat(result.err()).hasLineCount(1).contains("remote.storage.url is 'backup', which each");
    assertThat(NodeSettings.relativePaths(Map.of("data.dir", "millrace-data", "tls.key.file", "k")))
        .containsExactly("data.dir");
  }

  private CommandResult setup(String... arguments) {
    return TerminalRun.result(
        Stream.concat(Stream.of("cluster", "setup", "--out", out.toString()), Stream.of(arguments))
            .toArray(String[]::new));
  }
}
