package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.config.BrokerSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsCheckTest {
  private static final Map<String, String> MUTUAL_TLS =
      Map.of(
          "tcp.host", "0.0.0.0",
          "tcp.tls.enable", "true",
          "tls.certificate.file", "server.pem",
          "tls.key.file", "server.key",
          "tls.client.auth", "required",
          "tls.client.ca.file", "ca.pem");

  @Test
  void shouldAcceptTheDefaults() {
    assertThat(problems(Map.of())).isEmpty();
    assertThat(warnings(Map.of())).isEmpty();
  }

  @Test
  void shouldRefuseAPinBelowTheOldestMetadataVersion() {
    assertThat(problems(Map.of("metadata.version.max", "14")))
        .singleElement()
        .asString()
        .startsWith("metadata.version.max is 14, expected at least 15");
    assertThat(problems(Map.of("metadata.version.max", "15"))).isEmpty();
  }

  @Test
  void shouldAskForOneSourceOfABucketsCredentials() {
    String url = "remote.storage.url";
    String file = "remote.storage.s3.credentials.file";
    String chain = "remote.storage.s3.credentials.chain";
    String advice = url + " names a bucket; set either " + file + " or " + chain + "=true";

    assertThat(problems(Map.of(url, "s3://b"))).containsExactly(advice);
    assertThat(problems(Map.of(url, "s3://b", file, "f", chain, "true"))).containsExactly(advice);
    assertThat(problems(Map.of(url, "s3://b/a.b/c", file, "f"))).isEmpty();
    assertThat(problems(Map.of(url, "/mnt/b"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "url=s3://",
        "url=s3:/b",
        "url=gs://b",
        "url=s3://b//c",
        "url=s3://b/../c",
        "s3.endpoint=store:9000",
        "s3.endpoint=http://a b",
        "s3.endpoint=https://key:secret@store"
      })
  void shouldRefuseAStoreThatIsWrittenWrongly(String setting) {
    String[] parts = ("remote.storage." + setting).split("=");

    assertThatThrownBy(() -> problems(Map.of(parts[0], parts[1]))).hasMessageContaining(parts[0]);
  }

  @Test
  void shouldSayWhichAllowedNamesMatchNothing() {
    assertThat(
            problems(
                Map.of("http.allowed.hosts", "a/", "http.allowed.origins", "https://a.example/")))
        .containsExactly(
            "http.allowed.hosts has 'a/', which no request would match; write"
                + " http.allowed.hosts: \"a\"",
            "http.allowed.origins has 'https://a.example/', which no request would match; write"
                + " http.allowed.origins: \"https://a.example\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "127.8.8.8", "localhost", "LOCALHOST", "::1", "[::1]"})
  void shouldAcceptLoopback(String host) {
    assertThat(problems(Map.of("tcp.host", host, "http.host", host))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.0.0.0",
        "",
        "::",
        "[::]",
        "10.0.0.1",
        "example.org",
        "127.0.0.1.evil.org",
        "fe80::1",
        "1270.0.0.1",
        "::ffff:10.0.0.1",
        "a:b"
      })
  void shouldRefuseAnOpenListener(String host) {
    assertThat(problems(Map.of("tcp.host", host)))
        .containsExactly(
            "tcp.host is '"
                + host
                + "', which other machines can reach, without TLS and client authentication; set"
                + " tcp.tls.enable=true and security.mode=enforce or tls.client.auth=required, or"
                + " tcp.host=127.0.0.1, or accept the risk with insecure.allow=true");
  }

  @Test
  void shouldRefuseTlsWithoutAuthenticationAndAuthenticationWithoutTls() {
    Map<String, String> withoutCertificates = with(MUTUAL_TLS, "tls.client.auth", "none");
    assertThat(problems(withoutCertificates)).hasSize(1);
    assertThat(problems(with(withoutCertificates, "security.mode", "enforce"))).isEmpty();
    assertThat(problems(with(MUTUAL_TLS, "tcp.tls.enable", "false"))).hasSize(1);
    assertThat(problems(MUTUAL_TLS)).isEmpty();
    assertThat(problems(with(MUTUAL_TLS, "http.host", "0.0.0.0")))
        .singleElement()
        .asString()
        .startsWith("http.host");
  }

  @Test
  void shouldRefuseAuthenticationThatNobodyIsAskedFor() {
    assertThat(problems(Map.of("tls.client.auth", "required")))
        .singleElement()
        .asString()
        .startsWith("tls.client.auth is required, but no listener has TLS");
    assertThat(problems(with(MUTUAL_TLS, "tcp.port", "-1")))
        .as("a listener that is off asks nobody")
        .hasSize(1);
  }

  @Test
  void shouldWarnOfMessagesThatALaterLimitStops() {
    // given
    Map<String, String> cluster =
        Map.of(
            "cluster.seeds", "10.0.0.7:7000",
            "socket.request.max.bytes", "5000000",
            "cluster.frame.max.bytes", "4000000");

    // then
    assertThat(warnings(Map.of("topic.defaults.max.message.bytes", "90000000")))
        .singleElement()
        .asString()
        .contains("raise socket.request.max.bytes");
    assertThat(warnings(cluster))
        .singleElement()
        .asString()
        .contains("raise cluster.frame.max.bytes");
  }

  @Test
  void shouldLetAListenerThatIsOffBeAnywhere() {
    assertThat(problems(Map.of("tcp.host", "0.0.0.0", "tcp.port", "-1"))).isEmpty();
  }

  @Test
  void shouldWarnOfWhatInsecureAllowOpens() {
    // given
    Map<String, String> open = Map.of("http.host", "0.0.0.0", "insecure.allow", "true");

    // then
    assertThat(problems(open)).isEmpty();
    assertThat(warnings(open))
        .containsExactly(
            "insecure.allow=true: whoever reaches 0.0.0.0 port 8080 can read and write everything",
            "http.allowed.hosts is empty: HTTP and WebSocket answer only requests whose Host header"
                + " is a loopback name or the address that they came to; list the names that"
                + " clients use");
  }

  @Test
  void shouldAskForTheFilesOfTls() {
    assertThat(problems(Map.of("http.tls.enable", "true", "tls.client.auth", "required")))
        .containsExactly(
            "tls.certificate.file is empty, but TLS is enabled; name a PEM file",
            "tls.key.file is empty, but TLS is enabled; name a PEM file",
            "tls.client.ca.file is empty, but tls.client.auth is required; name a PEM file");
  }

  @Test
  void shouldRefuseSettingsThatContradictEachOther() {
    assertThat(problems(Map.of("data.dir", " "))).singleElement().asString().contains("data.dir");
    assertThat(problems(Map.of("handshake.max.bytes", "2000", "socket.request.max.bytes", "1024")))
        .containsExactly(
            "handshake.max.bytes is 2000, expected at most socket.request.max.bytes (1024)");
    assertThat(problems(Map.of("stream.ping.interval.ms", "6000"))).hasSize(1);
    assertThat(problems(Map.of("num.partitions", "20000"))).hasSize(1);
    assertThat(problems(Map.of("max.connections.per.ip.overrides", "10.0.0.7:5,::1:x,7")))
        .hasSize(2);
  }

  @Test
  void shouldKnowTheReplicaSelectorsThatThereAre() {
    String rackAware = "org.apache.kafka.common.replica.RackAwareReplicaSelector";
    assertThat(problems(Map.of("replica.selector.class", rackAware))).isEmpty();
    assertThat(problems(Map.of("replica.selector.class", "com.example.MySelector")))
        .singleElement()
        .asString()
        .contains("expected nothing or " + rackAware);
  }

  private static List<String> problems(Map<String, String> given) {
    return SettingsCheck.problems(BrokerSettings.of(given));
  }

  private static List<String> warnings(Map<String, String> given) {
    return SettingsCheck.warnings(BrokerSettings.of(given));
  }

  private static Map<String, String> with(Map<String, String> map, String key, String value) {
    Map<String, String> copy = new java.util.HashMap<>(map);
    copy.put(key, value);
    return copy;
  }

  @Test
  void shouldLetTheNameOfANodeInAPrivateNetworkResolveLater() {
    // given: text that no name server is asked for
    String unknown = "[no:address]";

    // when // then
    assertThat(
            problems(
                Map.of(
                    "cluster.seeds",
                    "127.0.0.1:7800",
                    "cluster.host",
                    unknown,
                    "cluster.private.network",
                    "true")))
        .isEmpty();
    assertThat(problems(Map.of("cluster.seeds", "127.0.0.1:7800", "cluster.host", unknown)))
        .singleElement()
        .asString()
        .contains("nor a name that resolves");
  }
}
