package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.login.TokenNames;
import io.millrace.bus.client.BlockingTransactionFinder;
import io.millrace.bus.client.NodeReportClient.NodeReports;
import io.millrace.bus.client.TestClients;
import io.millrace.bus.presence.NodePresence;
import io.millrace.bus.report.RateReport;
import io.millrace.bus.report.StartReport;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.RequestMeters;
import io.millrace.endpoint.SocketMemory;
import io.millrace.endpoint.access.AccessJournal;
import io.millrace.endpoint.access.AuditTrail;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.session.cursor.TableMemory;
import io.millrace.endpoint.session.feed.NodeFeeds;
import io.millrace.endpoint.session.group.MemberClaims;
import io.millrace.endpoint.session.handler.MessageHandlers;
import io.millrace.endpoint.session.presence.LoopPresence;
import io.millrace.endpoint.session.read.SharedReads;
import io.millrace.endpoint.session.write.EndpointProducers;
import io.millrace.endpoint.session.write.NodeProducers;
import io.millrace.filter.Query;
import io.millrace.model.Lease;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.model.memory.WorkMemory;
import io.millrace.protocol.kafka.ConsumerProtocolCodec;
import io.millrace.protocol.stream.DecodeLimits;
import io.millrace.protocol.stream.MessageCodec;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.PlainHeader;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordReader;
import io.millrace.schema.LatestSchemas;
import io.millrace.schema.SchemaParser;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestQuotas;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.avro.specific.SpecificRecord;

/** A session between a client in the test's hand and a broker in memory, with a clock to turn. */
public final class SessionFixture implements TimeSource, AutoCloseable {
  private static final CrowdLimits FEW = new CrowdLimits(2, 2, 3);

  public final FakeBroker broker;
  public final FakeShares shares = new FakeShares();
  public final WorkMemory workMemory = new WorkMemory(() -> 32 << 20);
  public final FakeTasks tasks = new FakeTasks();
  public final TestQuotas quotas = new TestQuotas();
  public final LatestSchemas schemas = new LatestSchemas();

  /** The schemas that a worker has to parse. */
  public final ArrayDeque<Runnable> parses = new ArrayDeque<>();

  public final FakeTransport transport;
  public final FakeGroups groups;
  public final TableMemory tableMemory;
  public final NodeFeeds feeds;
  public SharedReads reads;
  public EndpointProducers producers;
  public final SessionLoop loop;
  public final StreamSession session;
  private final WireFormat format;
  private final MessageCodec codec = new MessageCodec(DecodeLimits.DEFAULT);
  private final List<ByteBuf> frames = new ArrayList<>();
  public boolean hasLease = true;

  final FakeRestores restores = new FakeRestores();
  long leaseLapsedMs;
  long wallClockMs = 1_000_000;
  final List<NodeId> silentNodes = new ArrayList<>();

  /** What the nodes of the cluster report on themselves. */
  final Map<NodeId, JsonObject> reports = new HashMap<>();

  /** How far each look at the clock turns it, so that work takes time. */
  public long nanosPerLook;

  private long nowNanos = 1;

  public SessionFixture(WireFormat format, String... settings) {
    this(format, new NodeProducers(BrokerSettings.of(SettingPairs.of(settings))), settings);
  }

  /** A loop of the node that has these producers. */
  public SessionFixture(WireFormat format, NodeProducers producers, String... settings) {
    this(format, new FakeBroker(), new NodeFeeds(), producers, CrowdLimits.DEFAULT, settings);
  }

  /** A loop on which a few readers are a crowd. */
  public static SessionFixture crowded(WireFormat format) {
    return new SessionFixture(
        format,
        new FakeBroker(),
        new NodeFeeds(),
        new NodeProducers(BrokerSettings.of(Map.of())),
        FEW);
  }

  /** A crowded loop of the node that has these feeds. */
  SessionFixture(FakeBroker broker, NodeFeeds feeds) {
    this(WireFormat.AVRO, broker, feeds, new NodeProducers(BrokerSettings.of(Map.of())), FEW);
  }

  private SessionFixture(
      WireFormat format,
      FakeBroker broker,
      NodeFeeds feeds,
      NodeProducers producers,
      CrowdLimits crowd,
      String... settings) {
    this.broker = broker;
    this.feeds = feeds;
    this.format = format;
    SettingValues given = BrokerSettings.of(SettingPairs.of(settings));
    this.transport = new FakeTransport(format);
    this.groups = new FakeGroups(given, broker, this);
    this.tableMemory = new TableMemory(given);
    this.loop =
        new SessionLoop(
            new SessionServices(
                given,
                TestClients.of(
                    broker,
                    broker,
                    groups,
                    null,
                    shares,
                    new FakeKeys(broker),
                    (report, about) ->
                        Future.succeededFuture(
                            new NodeReports(
                                report.equals(StartReport.NAME) || report.equals(RateReport.NAME)
                                    ? Map.of()
                                    : reports,
                                silentNodes))),
                new BlockingTransactionFinder(broker, null, broker, TimeSource.SYSTEM),
                null,
                restores,
                null,
                new ConsumerProtocolCodec(),
                new RecordSchemas(
                    schemas, new SchemaParser(), topic -> Optional.empty(), this::parseLater),
                workMemory,
                null,
                quotas.node(this),
                new AccessJournal(AuditTrail.NONE),
                TokenNames.NONE,
                new Lease() {
                  @Override
                  public boolean isValid() {
                    return hasLease;
                  }

                  @Override
                  public long lapsedMs() {
                    return leaseLapsedMs;
                  }
                },
                this,
                () -> 5,
                List::of,
                "1.0",
                this::later,
                tasks,
                new LoopScheduler(tasks, this),
                crowd,
                new SocketMemory(new MemoryPlan(given, 1 << 30, 0))),
            new RequestMeters(Metrics.NONE, Listener.TCP),
            own -> handlers(own, producers));
    this.session = loop.open(transport, format, access(), "test");
  }

  private MessageHandlers handlers(SessionLoop own, NodeProducers node) {
    reads = new SharedReads(own, tableMemory, feeds);
    producers = new EndpointProducers(own, node);
    return new MessageHandlers(
        reads,
        producers,
        new LoopPresence(own, new NodePresence(own.services().settings(), "run")),
        new MemberClaims(),
        null);
  }

  private Future<Long> later(long delayMs) {
    Promise<Long> over = Promise.promise();
    loop.after(delayMs, () -> over.complete(delayMs));
    return over.future();
  }

  private Future<String> parseLater(Supplier<String> parse) {
    Promise<String> parsed = Promise.promise();
    parses.add(() -> parsed.complete(parse.get()));
    return parsed.future();
  }

  public ClientAccess access() {
    return loop.access()
        .of(
            Identity.of(Principal.ANONYMOUS),
            "127.0.0.1",
            Needs.to(Operation.READ, ResourceType.TOPIC));
  }

  /** A session that has said hello. */
  public static SessionFixture greeted(WireFormat format, String... settings) {
    SessionFixture fixture = new SessionFixture(format, settings);
    fixture.send(new Hello(1, 1, "test", List.of()));
    fixture.transport.frames.clear();
    return fixture;
  }

  public void send(SpecificRecord message) {
    send(session, message);
  }

  private void send(StreamSession to, SpecificRecord message) {
    ByteBuf frame = PooledByteBufAllocator.DEFAULT.directBuffer();
    codec.encode(format, message, frame);
    receive(to, frame);
  }

  /** As an HTTP request does, whose client has logged in otherwise. */
  void sendWithoutHello(String text) {
    ByteBuf frame = Unpooled.copiedBuffer(text, StandardCharsets.UTF_8);
    frames.add(frame);
    session.onRequest(codec.decode(format, frame.nioBuffer()), frame);
  }

  public void sendText(String text) {
    receive(session, Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
  }

  private void receive(StreamSession to, ByteBuf frame) {
    frames.add(frame);
    to.onFrame(frame);
  }

  /** Another client of the same loop, which has said hello. */
  public Client another() {
    FakeTransport other = new FakeTransport(format);
    Client client = new Client(other, loop.open(other, format, access(), "other"));
    client.send(new Hello(1, 1, "other", List.of()));
    other.frames.clear();
    return client;
  }

  /** A reader by URL of the topic t, on the same loop. */
  public Client byUrl(String start, Query query, UrlOptions options) {
    return byUrl(subscribe(1, "t", start), query, options);
  }

  public Client byUrl(Subscribe subscribe, Query query, UrlOptions options) {
    FakeTransport other = new FakeTransport(format);
    Client client = new Client(other, loop.open(other, format, access(), "other"));
    client.session.subscribeByUrl(subscribe, query, List.of(), options);
    return client;
  }

  /** Another client in the test's hand. */
  public final class Client {
    public final FakeTransport transport;
    public final StreamSession session;

    Client(FakeTransport transport, StreamSession session) {
      this.transport = transport;
      this.session = session;
    }

    public void send(SpecificRecord message) {
      SessionFixture.this.send(session, message);
    }
  }

  public static Subscribe subscribe(int streamId, String topic, String start) {
    return new Subscribe(
        streamId,
        List.of(topic),
        null,
        List.of(),
        start,
        List.of(),
        null,
        null,
        null,
        0L,
        0L,
        "wait",
        "earliest",
        null,
        null,
        0,
        null,
        null,
        5_000,
        300_000,
        60_000);
  }

  public static PlainRecord plain(String key, String value) {
    return new PlainRecord(bytes(key), bytes(value), List.<PlainHeader>of(), null, null);
  }

  private static ByteBuffer bytes(String text) {
    return text == null ? null : ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  /** The values of the records in these messages, batches that came in parts joined. */
  public static List<String> values(List<? extends SpecificRecord> messages) {
    List<String> values = new ArrayList<>();
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    for (SpecificRecord message : messages) {
      if (message instanceof Records records) {
        ByteBuffer part = records.getBatches().duplicate();
        byte[] bytes = new byte[part.remaining()];
        part.get(bytes);
        joined.writeBytes(bytes);
        if (!records.getMore()) {
          read(ByteBuffer.wrap(joined.toByteArray()), records.getFirstOffset(), values);
          joined.reset();
        }
      }
    }
    return values;
  }

  private static void read(ByteBuffer batches, long firstOffset, List<String> values) {
    for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
      BatchHeader.requireValid(batches, at);
      try (RecordReader reader = RecordReader.of(batches, at, 1 << 20)) {
        while (reader.advance()) {
          if (reader.offset() >= firstOffset) {
            values.add(StandardCharsets.UTF_8.decode(reader.value()).toString());
          }
        }
      }
    }
  }

  public void pass(long ms) {
    nowNanos += TimeUnit.MILLISECONDS.toNanos(ms);
    loop.tick();
  }

  @Override
  public long wallClockMs() {
    return wallClockMs;
  }

  @Override
  public long monotonicNanos() {
    nowNanos += nanosPerLook;
    return nowNanos;
  }

  /** Ends the session and checks that nothing is held any more. */
  @Override
  public void close() {
    stop();
    tasks.runAll();
    broker.answerProduces();
    requireNothingHeld();
  }

  public void stop() {
    session.onClosed();
    loop.close();
  }

  void requireNothingHeld() {
    assertThat(feeds.size()).as("feeds").isZero();
    assertThat(feeds.isUnused()).as("the feeds of all topics are released").isTrue();
    assertThat(broker.heldSlices).as("slices held").hasValue(0);
    assertThat(broker.waiting()).as("fetches that wait").isZero();
    assertThat(reads.tailCount()).as("tails").isZero();
    assertThat(producers.waitingBytes()).as("bytes that wait").isZero();
    assertThat(tableMemory.usedBytes()).as("bytes of tables").isZero();
    assertThat(loop.services().socketMemory().usedBytes()).as("bytes of sockets").isZero();
    assertThat(frames).as("frames").allMatch(frame -> frame.refCnt() == 0);
  }
}
