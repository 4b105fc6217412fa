package io.millrace.link.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.link.SourceException;
import io.millrace.log.ManualTime;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.link.LagCause;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A link's connection to a broker whose bytes and clock the test moves. */
@Timeout(60)
class SourceNetworkIT {
  private final ManualTime time = new ManualTime();
  private final SourceNetwork network =
      new SourceNetwork(
          "test",
          new SourceLogin(
                  LinkSettings.of(Map.of("bootstrap.servers", "127.0.0.1:1")),
                  Path.of(""),
                  List.of())
              ::open,
          1 << 20,
          new LibraryTime());
  private final ListGroupsRequest.Builder request =
      new ListGroupsRequest.Builder(new ListGroupsRequestData());
  private SourceAddress address;
  private Socket broker;
  private CompletableFuture<?> answer;
  private byte[] reply;

  @BeforeEach
  void ask() throws Exception {
    connect();
    ApiVersionsResponseData versions = new ApiVersionsResponseData();
    versions.apiKeys().add(ApiVersionsResponse.toApiVersion(ApiKeys.LIST_GROUPS));
    broker.getOutputStream().write(replyToNext(versions));
    reply = replyToNext(new ListGroupsResponseData());
  }

  @AfterEach
  void close() throws IOException {
    network.close(new SourceException(LagCause.UNREACHABLE, "closed"));
    broker.close();
  }

  @Test
  void shouldWaitForAReplyWhoseBytesKeepArriving() throws Exception {
    // when
    for (byte each : reply) {
      time.advanceMs(3_000);
      broker.getOutputStream().write(each);
      network.poll(5_000);
    }

    // then
    assertThat(awaitAnswer()).isCompleted();
  }

  @Test
  void shouldGiveUpOnABrokerThatFallsSilent() throws Exception {
    // when
    time.advanceMs(10_001);

    // then
    assertThatThrownBy(awaitAnswer()::join).hasMessageContaining("did not answer in 10000 ms");
  }

  @Test
  void shouldTellOnceOfAConnectionThatEndedBetweenTwoFetches() throws Exception {
    // given
    broker.getOutputStream().write(reply);
    awaitAnswer().join();
    answer = network.fetchWithoutSession(address, request);
    broker.getOutputStream().write(replyToNext(new ListGroupsResponseData()));
    awaitAnswer().join();

    // when
    broker.close();
    while (network.isConnected(address)) {
      poll();
    }

    // then
    assertThat(network.fetchWithoutSession(address, request)).isCompletedExceptionally();
    assertThat(network.fetchWithoutSession(address, request)).isNotDone();
  }

  @Test
  void shouldNotBlameTheNextFetchForAnOversizedReply() throws Exception {
    // given
    announceOversizedReply();
    assertThat(awaitFailure().isTooLarge()).isTrue();

    // when
    answer = network.fetch(address, request);

    // then
    assertThat(awaitFailure().isTooLarge()).isFalse();
  }

  @Test
  void shouldReportAnOversizedReplyToTheHandshake() throws Exception {
    // given
    broker.close();
    connect();
    replyToNext(new ApiVersionsResponseData());

    // when
    announceOversizedReply();

    // then
    assertThat(awaitFailure()).hasMessageContaining("it speaks TLS or is no Kafka listener");
  }

  private void connect() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      address = new SourceAddress("127.0.0.1", server.getLocalPort());
      answer = network.fetchWithoutSession(address, request);
      network.poll(0);
      broker = server.accept();
      broker.setTcpNoDelay(true);
    }
  }

  private void announceOversizedReply() throws IOException {
    broker.getOutputStream().write(ByteBuffer.allocate(Integer.BYTES).putInt(2 << 20).array());
  }

  private SourceException awaitFailure() throws InterruptedException {
    return awaitAnswer().handle((none, failure) -> SourceException.of(failure)).join();
  }

  private CompletableFuture<?> awaitAnswer() throws InterruptedException {
    while (!answer.isDone()) {
      poll();
    }
    return answer;
  }

  private void poll() throws InterruptedException {
    assertThat(Thread.interrupted()).as("timed out").isFalse();
    network.poll(10);
  }

  private byte[] replyToNext(ApiMessage body) throws Exception {
    DataInputStream in = new DataInputStream(broker.getInputStream());
    while (in.available() == 0) {
      poll();
    }
    RequestHeader request = RequestHeader.parse(ByteBuffer.wrap(in.readNBytes(in.readInt())));
    ResponseHeader header = request.toResponseHeader();
    ByteBuffer bytes =
        RequestUtils.serialize(header.data(), header.headerVersion(), body, request.apiVersion());
    return ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
        .putInt(bytes.remaining())
        .put(bytes)
        .array();
  }

  /** The test's clock, as Kafka's library reads it. */
  private final class LibraryTime implements Time {
    @Override
    public long milliseconds() {
      return time.wallClockMs();
    }

    @Override
    public long nanoseconds() {
      return time.monotonicNanos();
    }

    @Override
    public void sleep(long ms) {
      time.advanceMs(ms);
    }

    @Override
    public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) {
      throw new UnsupportedOperationException();
    }
  }
}
