package io.millrace.tier.s3;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.Header;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/**
 * Apache's client, with a deadline for the head of each reply: a socket's timeout does not end a
 * write that nobody reads. The SDK's {@code apiCallAttemptTimeout} is of no use here, because it
 * interrupts the thread, which closes the channel of the segment that an upload is reading.
 */
final class TimedHttpClient implements SdkHttpClient {
  private static final long BYTES_PER_TIMEOUT = 8 << 20;

  /** More than the pools of a node use at once. */
  private static final int MAX_CONNECTIONS = 256;

  private final long timeoutMs;
  private final SdkHttpClient http;

  /**
   * @param proxy its URL; empty for the SDK's default, which is {@code HTTP_PROXY} for any scheme
   */
  TimedHttpClient(long timeoutMs, String proxy) {
    ProxyConfiguration.Builder route = ProxyConfiguration.builder();
    if (!proxy.isEmpty()) {
      // The environment's password and exceptions are those of another proxy.
      route
          .endpoint(URI.create(proxy))
          .useEnvironmentVariableValues(false)
          .useSystemPropertyValues(false);
    }
    this.timeoutMs = timeoutMs;
    this.http =
        Apache5HttpClient.builder()
            .proxyConfiguration(route.build())
            .maxConnections(MAX_CONNECTIONS)
            .connectionTimeout(Duration.ofMillis(timeoutMs))
            .socketTimeout(Duration.ofMillis(timeoutMs))
            .build();
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    long sizeBytes =
        request
            .httpRequest()
            .firstMatchingHeader(Header.CONTENT_LENGTH)
            .map(Long::valueOf)
            .orElse(0L);
    ExecutableHttpRequest call = http.prepareRequest(request);
    return new ExecutableHttpRequest() {
      @Override
      public HttpExecuteResponse call() throws IOException {
        return within(timeoutMs * (1 + sizeBytes / BYTES_PER_TIMEOUT), call);
      }

      @Override
      public void abort() {
        call.abort();
      }
    };
  }

  private static HttpExecuteResponse within(long limitMs, ExecutableHttpRequest call)
      throws IOException {
    CompletableFuture<Boolean> isLate =
        new CompletableFuture<Boolean>().completeOnTimeout(true, limitMs, TimeUnit.MILLISECONDS);
    var _ =
        isLate.thenAccept(
            late -> {
              if (late) {
                call.abort();
              }
            });
    try {
      return call.call();
    } catch (IOException | RuntimeException e) {
      if (isLate.getNow(false)) {
        throw new SocketTimeoutException("no reply within " + limitMs + " ms");
      }
      throw e;
    } finally {
      isLate.complete(false);
    }
  }

  @Override
  public String clientName() {
    return http.clientName();
  }

  @Override
  public void close() {
    http.close();
  }
}
