package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OriginPolicyTest {
  private final OriginPolicy policy =
      new OriginPolicy(
          List.of("broker.example.org", "other.example.org:8443"),
          false,
          List.of("https://App.example.org"));

  private void check(List<String> hosts, List<String> origins) {
    policy.check(hosts, origins, "10.0.0.7");
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.7, 10.0.0.7",
    "10.0.0.7:8080, 10.0.0.7",
    "[fe80::7]:8080, fe80:0:0:0:0:0:0:7%eth0",
    "[FD00:0::7], fd00:0:0:0:0:0:0:7"
  })
  void shouldAcceptTheAddressThatTheConnectionCameTo(String host, String ownAddress) {
    assertThatCode(() -> policy.check(List.of(host), List.of(), ownAddress))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> policy.check(List.of(host), List.of(), "10.0.0.8"))
        .isInstanceOf(StreamException.class);
  }

  @Test
  void shouldAcceptNamesWithoutADotOnlyIfAsked() {
    // given
    OriginPolicy dotless = new OriginPolicy(List.of(), true, List.of());
    OriginPolicy strict = new OriginPolicy(List.of(), false, List.of());

    // when
    dotless.check(List.of("kafka_1:8080"), List.of(), "10.0.0.1");

    // then
    assertThatThrownBy(() -> strict.check(List.of("kafka_1:8080"), List.of(), "10.0.0.1"))
        .hasMessageContaining("not an allowed host");
    for (String host : List.of("rebound.example", "kafka.", "[fd00::1]")) {
      assertThatThrownBy(() -> dotless.check(List.of(host), List.of(), "10.0.0.1"))
          .hasMessageContaining("not an allowed host");
    }
    assertThatThrownBy(() -> dotless.check(List.of("kafka"), List.of("http://other"), "10.0.0.1"))
        .hasMessageContaining("may not use");
  }

  @Test
  void shouldTakeAHostWithoutAPortForOneWithTheUsualPort() {
    // given
    OriginPolicy usual =
        new OriginPolicy(List.of("a.example:443", "b.example:80"), false, List.of());

    // when / then
    usual.check(List.of("a.example"), List.of(), "10.0.0.7");
    usual.check(List.of("b.example"), List.of(), "10.0.0.7");
    assertThatThrownBy(() -> usual.check(List.of("a.example:8443"), List.of(), "10.0.0.7"))
        .isInstanceOf(StreamException.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "localhost",
        "LOCALHOST:8080",
        "127.0.0.1:8080",
        "127.1.2.3",
        "[::1]",
        "[::1]:8080",
        "broker.example.org",
        "Broker.Example.Org:1234",
        "other.example.org:8443"
      })
  void shouldAcceptLoopbackAndListedHosts(String host) {
    assertThatCode(() -> check(List.of(host), List.of())).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "evil.example",
        "localhost.evil.example",
        "127.0.0.1.evil.example",
        "127.0.0.1@evil.example",
        "localhost:8080@evil.example",
        "evil.example:127.0.0.1",
        "other.example.org",
        "other.example.org:8080",
        "localhost ",
        "localhost:80:80",
        "localhost:",
        "[::1",
        "[::2]",
        "0.0.0.0",
        "128.0.0.1",
        "localhost/",
        "localhost\u0000"
      })
  void shouldRefuseEveryOtherHost(String host) {
    assertThatThrownBy(() -> check(List.of(host), List.of()))
        .isInstanceOfSatisfying(
            StreamException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.HOST_NOT_ALLOWED));
  }

  @Test
  void shouldRefuseNoHostAndTwoHosts() {
    assertThatThrownBy(() -> check(List.of(), List.of())).hasMessageContaining("0 Host headers");
    assertThatThrownBy(() -> check(List.of("localhost", "evil.example"), List.of()))
        .hasMessageContaining("2 Host headers");
  }

  @ParameterizedTest
  @CsvSource({
    "localhost:8080, http://localhost:8080",
    "localhost:8080, http://localhost:3000",
    "localhost:8080, http://127.0.0.1:8080",
    "127.0.0.1:8080, https://[::1]:9",
    "broker.example.org, https://broker.example.org",
    "10.0.0.7:8080, http://10.0.0.7:8080",
    "localhost:8080, https://app.example.org",
    "localhost:8080, https://APP.example.org"
  })
  void shouldAcceptPagesOfTheSameHostAndListedOnes(String host, String origin) {
    assertThatCode(() -> check(List.of(host), List.of(origin))).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "localhost:8080, http://evil.example",
    "localhost:8080, null",
    "localhost:8080, ''",
    "localhost:8080, file://localhost",
    "localhost:8080, http://localhost.evil.example",
    "localhost:8080, http://localhost@evil.example",
    "localhost:8080, http://app.example.org",
    "localhost:8080, https://app.example.org:8443",
    "broker.example.org, http://localhost",
    "localhost, http://broker.example.org",
    "localhost:8080, 'http://localhost http://evil.example'",
    "localhost:8080, //localhost"
  })
  void shouldRefusePagesOfOtherHosts(String host, String origin) {
    assertThatThrownBy(() -> check(List.of(host), List.of(origin)))
        .isInstanceOfSatisfying(
            StreamException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.ORIGIN_NOT_ALLOWED));
  }

  @Test
  void shouldRefuseTwoOrigins() {
    assertThatThrownBy(
            () -> check(List.of("localhost"), List.of("http://localhost", "http://evil.example")))
        .hasMessageContaining("2 Origin headers");
  }

  @Test
  void shouldNotRepeatControlCharactersOfAHost() {
    assertThatThrownBy(() -> check(List.of("a\r\nb"), List.of())).hasMessageContaining("'a??b'");
  }
}
