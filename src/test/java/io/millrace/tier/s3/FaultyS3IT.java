package io.millrace.tier.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.millrace.model.config.BrokerSettings;
import io.millrace.tier.DamagedObjectException;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.ObjectStore.Content;
import io.millrace.tier.SlowDownException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Servers that answer as no store should, and refusals that a real one gives only rarely. */
final class FaultyS3IT {
  private static final Content BYTE = Content.of(new byte[] {'a'});

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private volatile HttpHandler handler;
  private HttpServer server;
  private Map<String, String> settings;
  private ObjectStore store;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", exchange -> handler.handle(exchange));
    server.setExecutor(threads);
    server.start();
    settings = S3Account.settings(server.getAddress().getPort(), "", folder);
    store = S3Store.open(BrokerSettings.of(settings), S3Store.MAX_KEYS);
  }

  @AfterEach
  void stop() {
    end.complete(null);
    store.close();
    server.stop(0);
    threads.shutdown();
  }

  private static HttpHandler answer(int status, String body, String... headers) {
    return exchange -> {
      try (exchange) {
        exchange.getRequestBody().readAllBytes();
        for (int i = 0; i < headers.length; i += 2) {
          exchange.getResponseHeaders().add(headers[i], headers[i + 1]);
        }
        exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.getBytes(UTF_8).length);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
      }
    };
  }

  private static HttpHandler refuse(int status, String code, String message) {
    return answer(
        status, "<Error><Code>%s</Code><Message>%s</Message></Error>".formatted(code, message));
  }

  private static HttpHandler list(boolean isTruncated, String more) {
    return answer(
        200,
        "<ListBucketResult><IsTruncated>%s</IsTruncated>%s</ListBucketResult>"
            .formatted(isTruncated, more));
  }

  private void answerInTurn(HttpHandler... handlers) {
    Queue<HttpHandler> left = new ConcurrentLinkedQueue<>(List.of(handlers));
    handler = exchange -> left.remove().handle(exchange);
  }

  private String range(long position, long length) throws IOException {
    try (InputStream in = store.range("a", position, length)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  @Test
  void shouldRefuseOtherBytesThanTheRange() throws IOException {
    handler = answer(200, "0123456789");
    assertThat(range(0, 10)).isEqualTo("0123456789");
    assertThatThrownBy(() -> range(0, 9)).hasMessageContaining("ignores the header Range");
    assertThatThrownBy(() -> range(3, 20)).hasMessageContaining("ignores the header Range");
    for (String sent : List.of("bytes 0-3/10", "bytes 3-5/10", "bytes 3-9/10", "3-6")) {
      handler = answer(206, "3456", "Content-Range", sent);
      assertThatThrownBy(() -> range(3, 4)).hasMessageEndingWith("other bytes than 3 to 6");
    }
  }

  @Test
  void shouldNoticeAReplyThatIsCutOff() {
    handler = answer(206, "34", "Content-Range", "bytes 3-6/10");
    assertThatThrownBy(() -> range(3, 4)).hasMessageEndingWith("ended after 2 of 4 bytes");

    handler =
        exchange -> {
          sendTwoOfTen(exchange);
          throw new IOException("the server closes the connection");
        };
    assertThatThrownBy(() -> range(0, 10))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("ended after 2 of 10 bytes");
  }

  private static void sendTwoOfTen(HttpExchange exchange) throws IOException {
    exchange.sendResponseHeaders(200, 10);
    exchange.getResponseBody().write(new byte[2]);
    exchange.getResponseBody().flush();
  }

  @Test
  void shouldGiveUpOnSilenceWithoutInterruptingTheUploadsThread() throws IOException {
    // given
    store.close();
    settings.put("remote.storage.s3.timeout.ms", "100");
    store = S3Store.open(BrokerSettings.of(settings), S3Store.MAX_KEYS);
    handler = exchange -> end.join();

    // when // then: it is more than the sockets' buffers take
    assertThatThrownBy(() -> store.put("a", Content.of(new byte[7 << 20])))
        .hasMessageContainingAll(
            "did not answer in time (remote.storage.s3.timeout.ms is 100)", "s3.proxy");
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void shouldNotWaitForTheRestOfAReplyThatIsClosed() throws IOException {
    // given
    handler =
        exchange -> {
          sendTwoOfTen(exchange);
          end.join();
        };

    // when // then: a close that drains would fail with the socket's timeout
    try (InputStream in = store.get("a")) {
      assertThat(in.readNBytes(2)).hasSize(2);
    }
  }

  @Test
  void shouldNotTakeAnotherServerForAnEmptyStore() {
    for (HttpHandler other : List.of(answer(200, "<html/>"), answer(404, "no such page"))) {
      handler = other;
      assertThatThrownBy(() -> store.list("", "")).hasMessageContaining(Causes.NOT_S3);
      assertThatThrownBy(() -> store.put("a", BYTE)).hasMessageContaining(Causes.NOT_S3);
    }
    assertThatThrownBy(() -> store.get("a")).hasMessageEndingWith(Causes.NOT_S3 + " (404)");
  }

  @Test
  void shouldGoOnAfterAnEmptyPageAndRefuseOneThatRepeatsNames() throws IOException {
    HttpHandler page = list(true, "<Contents><Key>a</Key></Contents>");
    answerInTurn(list(true, "<NextContinuationToken>t</NextContinuationToken>"), page, page);

    assertThat(store.list("", ""))
        .isEqualTo(new ObjectStore.Page(List.of(new ObjectStore.Entry("a", -1, false)), true));
    assertThatThrownBy(() -> store.list("", "a"))
        .hasMessageContaining("other names than were asked for");
  }

  @Test
  void shouldRepeatAPutAfterAnErrorOrAConflictAndSendItsMd5() throws IOException {
    // given
    List<String> digests = new CopyOnWriteArrayList<>();
    answerInTurn(
        refuse(500, "InternalError", ""),
        refuse(409, "ConditionalRequestConflict", ""),
        exchange -> {
          digests.add(exchange.getRequestHeaders().getFirst("Content-MD5"));
          answer(200, "", "ETag", "\"0cc175b9c0f1b6a831c399e269772661\"").handle(exchange);
        });

    // when // then
    assertThat(store.putIfAbsent("a", BYTE)).isTrue();
    assertThat(digests).containsExactly("DMF1ucDxtqgxw5niaXcmYQ==");
  }

  @Test
  void shouldTellRefusalsApartInOneLine() {
    handler = refuse(503, "SlowDown", "");
    assertThatThrownBy(() -> store.put("a", BYTE)).isInstanceOf(SlowDownException.class);
    handler = refuse(400, "AuthorizationHeaderMalformed", "");
    assertThatThrownBy(() -> store.get("a")).hasMessageContaining("is not in region us-east-1");
    handler = refuse(403, "QuotaExceeded", "too\n  much");
    assertThatThrownBy(() -> store.get("a"))
        .hasMessageEndingWith("it says \"too much\" (403 QuotaExceeded)");
    handler =
        answer(
            200,
            "<DeleteResult><Error><Key>b</Key><Code>AccessDenied</Code><Message>no</Message></Error></DeleteResult>");
    assertThatThrownBy(() -> store.delete(List.of("a", "b")))
        .hasMessageStartingWith("cannot delete b in ")
        .hasMessageEndingWith("it says \"no\" (AccessDenied)");
  }

  private void reopen(String setting, String value) throws IOException {
    store.close();
    settings.put(setting, value);
    store = S3Store.open(BrokerSettings.of(settings), S3Store.MAX_KEYS);
  }

  @Test
  void shouldKnowArchivedObjectsInReadsAndListings() throws IOException {
    handler = refuse(403, "InvalidObjectState", "");
    assertThatThrownBy(() -> range(0, 1))
        .isInstanceOf(DamagedObjectException.class)
        .hasMessageContaining("object a is in an archive class");

    String object = "<Contents><Key>%1$s</Key><StorageClass>%1$s</StorageClass></Contents>";
    handler =
        list(
            false,
            Stream.of("DEEP_ARCHIVE", "GLACIER", "GLACIER_IR", "STANDARD")
                .map(object::formatted)
                .collect(Collectors.joining()));
    assertThat(store.list("", "").entries())
        .map(ObjectStore.Entry::isArchived)
        .containsExactly(true, true, false, false);
  }

  @Test
  void shouldQuoteTheWholeReasonOfADenial() {
    String reason = "User: arn:" + "r".repeat(300) + " may not perform kms:GenerateDataKey";
    handler = refuse(403, "AccessDenied", reason);

    assertThatThrownBy(() -> store.put("a", BYTE))
        .hasMessageContainingAll(reason, "remote.storage.s3.encryption");
  }

  @ParameterizedTest
  @CsvSource({"'',,", "AES256,AES256,", "aws:kms,aws:kms,", "alias/history,aws:kms,alias/history"})
  void shouldAskForEncryption(String setting, String algorithm, String key) throws IOException {
    // given
    reopen("remote.storage.s3.encryption", setting);
    List<String> sent = new CopyOnWriteArrayList<>();
    handler =
        exchange -> {
          String header = "x-amz-server-side-encryption";
          sent.add(exchange.getRequestHeaders().getFirst(header));
          sent.add(exchange.getRequestHeaders().getFirst(header + "-aws-kms-key-id"));
          answer(200, "", "ETag", "\"no-md5\"").handle(exchange);
        };

    // when
    store.put("a", BYTE);
    store.putIfAbsent("a", BYTE);

    // then
    assertThat(sent).containsExactly(algorithm, key, algorithm, key);
  }

  @Test
  void shouldAskItsProxyForATunnelAndNameItInAFailure() throws Exception {
    try (ServerSocket proxy = new ServerSocket(0, 5, server.getAddress().getAddress())) {
      // given
      String target = "127.0.0.1:" + server.getAddress().getPort();
      String url = "http://127.0.0.1:" + proxy.getLocalPort();
      settings.put("remote.storage.s3.endpoint", "https://" + target);
      reopen("remote.storage.s3.proxy", url);
      Future<String> asked =
          threads.submit(
              () -> {
                try (Socket client = proxy.accept();
                    proxy) {
                  return new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
                      .readLine();
                }
              });

      // when // then
      assertThatThrownBy(() -> store.get("a")).hasMessageContaining("through the proxy " + url);
      assertThat(asked.get(10, TimeUnit.SECONDS)).startsWith("CONNECT " + target);
    }
  }
}
