package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.OutputEvents;
import io.millrace.protocol.stream.message.OutputWritten;
import io.millrace.protocol.stream.message.SubscribeOutput;
import io.millrace.protocol.stream.message.Unsubscribe;
import io.millrace.protocol.stream.message.Welcome;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The connection that all outputs of one client share. Every request about an output can be
 * repeated, so each is until {@code request.timeout.ms} has passed.
 *
 * <p>Threading: {@link #ask} from any thread; the rest on the loop.
 */
final class OutputRequests implements Connection.Listener {
  private static final long RETRY_MS = 100;

  final EventLoop loop;
  final Connection connection;
  private final int timeoutMs;
  private final Map<Integer, OutputReader> readers = new LinkedHashMap<>();
  private int lastStreamId;
  private EventLoop.Timer outage = () -> {};

  OutputRequests(
      SettingValues settings, EventLoop loop, Wire.Opener opener, RandomGenerator random) {
    this.loop = loop;
    this.connection = new Connection(settings, loop, opener, random, this);
    this.timeoutMs = settings.get(ClientSettings.REQUEST_TIMEOUT_MS);
    loop.execute(connection::start);
  }

  static boolean isRetried(ErrorCode code) {
    return code == ErrorCode.UNKNOWN_OUTCOME
        || (code.retriable() && code != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  /** Sends a request about the output with this key; completes on the loop. */
  Future<OutputWritten> ask(String key, LongFunction<SpecificRecord> message) {
    Call call = new Call(key, message);
    loop.execute(call::send);
    return call.promise.future();
  }

  private static @Nullable StreamException refusalOf(Welcome broker) {
    return broker.getFeatures().contains(Features.OUTPUTS)
        ? null
        : new StreamException(
            ErrorCode.UNSUPPORTED_VERSION,
            "the broker runs an older release, which has no outputs; upgrade all brokers first");
  }

  private final class Call implements Reply {
    private final String key;
    private final LongFunction<SpecificRecord> message;
    private final Promise<OutputWritten> promise = Promise.promise();
    private final long deadlineNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);

    Call(String key, LongFunction<SpecificRecord> message) {
      this.key = key;
      this.message = message;
    }

    private long leftMs() {
      return Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - loop.nanoTime()));
    }

    void send() {
      connection.request(message, leftMs(), this);
    }

    @Override
    public @Nullable StreamException beforeSend(Welcome broker) {
      return refusalOf(broker);
    }

    @Override
    public void onAnswer(SpecificRecord answer) {
      if (answer instanceof OutputWritten written) {
        promise.complete(written);
      } else {
        promise.fail(ClientExceptions.unexpected(answer));
      }
    }

    @Override
    public void onFailure(StreamException failure) {
      if (isRetried(failure.code()) && leftMs() > RETRY_MS) {
        loop.schedule(RETRY_MS, this::send);
      } else {
        promise.fail(EndedOutput.attach(key, failure));
      }
    }
  }

  /** Opens a reader's stream, now or on the next connection. */
  void subscribe(OutputReader reader) {
    Welcome broker = connection.isReady() ? connection.channel().welcome() : null;
    StreamException refusal = broker == null ? null : refusalOf(broker);
    if (connection.channel().isClosed()) {
      reader.close();
    } else if (refusal != null) {
      reader.onFailure(refusal);
    } else if (!reader.isEnded()) {
      readers.put(++lastStreamId, reader);
      SubscribeOutput message = reader.subscribe(lastStreamId);
      if (broker != null) {
        connection.send(message);
      } else if (readers.size() == 1) {
        limitOutage();
      }
    }
  }

  boolean isOpen(int streamId) {
    return readers.containsKey(streamId);
  }

  void forget(int streamId) {
    readers.remove(streamId);
  }

  void unsubscribe(int streamId) {
    if (readers.remove(streamId) != null && connection.isReady()) {
      connection.send(new Unsubscribe(streamId));
    }
  }

  private List<OutputReader> takeReaders() {
    List<OutputReader> all = List.copyOf(readers.values());
    readers.clear();
    return all;
  }

  @Override
  public void onLost(StreamException cause) {
    limitOutage();
  }

  /** Fails the readers unless a broker is reached within {@code request.timeout.ms}. */
  private void limitOutage() {
    outage.cancel();
    outage =
        loop.schedule(
            timeoutMs,
            () -> takeReaders().forEach(each -> each.fail(connection.channel().lastFailure())));
  }

  @Override
  public void onReady(Welcome welcome) {
    outage.cancel();
    takeReaders().forEach(this::subscribe);
  }

  @Override
  public void onMessage(SpecificRecord message) {
    int streamId = (int) ReplyMessages.streamIdOf(message);
    OutputReader reader = readers.get(streamId);
    if (reader != null && message instanceof OutputEvents events) {
      reader.onEvents(events);
    } else if (reader != null && message instanceof Error error) {
      forget(streamId);
      reader.onFailure(ReplyMessages.exception(error));
    }
  }

  @Override
  public void onConnectionRefused(StreamException refusal) {
    takeReaders().forEach(reader -> reader.onFailure(refusal));
  }

  @Override
  public void onLockedOut(StreamException refusal) {
    onConnectionRefused(refusal);
  }

  void close() {
    connection.close();
    outage.cancel();
    takeReaders().forEach(OutputReader::close);
  }
}
