package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.endpoint.Listener;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.record.RecordHeader;
import io.millrace.testing.Await;
import io.millrace.testing.TestNodes;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.tracing.opentelemetry.OpenTelemetryTracingFactory;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Transforms, batches and traces in verticles, with a real broker and OpenTelemetry. */
@Timeout(90)
class ProcessingIT {
  private static final String MODELS = "io.millrace.client.VerticlesIT#models";
  private static final AtomicInteger TOPICS = new AtomicInteger();

  @TempDir private static Path folder;
  private static TestNodes nodes;

  private final String in = "in" + TOPICS.incrementAndGet();
  private final String out = in + "-out";
  private final List<SpanData> spans = new CopyOnWriteArrayList<>();
  private final List<Throwable> unhandled = new CopyOnWriteArrayList<>();
  private final List<ConsumerRecord> outputs = new CopyOnWriteArrayList<>();
  private final Vertx vertx =
      Vertx.builder().withTracer(tracer()).build().exceptionHandler(unhandled::add);
  private final MillraceClient millrace =
      MillraceClient.create(
          vertx,
          Map.of(
              "bootstrap.servers",
              nodes.addresses(Listener.TCP),
              "group.id",
              in,
              "auto.offset.reset",
              "earliest",
              "handler.backoff.ms",
              "1"));
  private final Producer producer = millrace.producer();
  private final Admin admin = millrace.admin();

  @BeforeAll
  static void start() {
    nodes = TestNodes.start(folder, 1, Map.of());
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  @BeforeEach
  void createTopics() {
    admin.createTopic(new TopicName(in), 4, Map.of(), false).await();
    admin
        .createTopic(
            new TopicName(out),
            1,
            Map.of("max.message.bytes", "10000", "message.id.window.ms", "60000"),
            false)
        .await();
    millrace
        .consumer(Map.of("group.id", ""))
        .chunkHandler(chunk -> chunk.forEach(outputs::add))
        .subscribe(Subscription.topics(out))
        .await();
  }

  @AfterEach
  void closeVertx() {
    vertx.close().await();
    assertThat(unhandled).isEmpty();
  }

  private OpenTelemetryTracingFactory tracer() {
    SpanExporter exporter =
        new SpanExporter() {
          @Override
          public CompletableResultCode export(Collection<SpanData> ended) {
            spans.addAll(ended);
            return flush();
          }

          @Override
          public CompletableResultCode flush() {
            return CompletableResultCode.ofSuccess();
          }

          @Override
          public CompletableResultCode shutdown() {
            return flush();
          }
        };
    return new OpenTelemetryTracingFactory(
        OpenTelemetrySdk.builder()
            .setTracerProvider(
                SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                    .build())
            .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
            .build());
  }

  private String deploy(ThreadingModel model, Function<Consumer, Future<Void>> setUp) {
    Deployable verticle =
        context -> {
          Consumer consumer = millrace.consumer(Map.of("max.poll.records", "4"));
          setUp.apply(consumer).onFailure(unhandled::add);
          return consumer.subscribe(Subscription.topics(in));
        };
    return vertx.deployVerticle(verticle, new DeploymentOptions().setThreadingModel(model)).await();
  }

  private void load(String values) {
    producer
        .sendTransaction(
            Transaction.of(
                Stream.of(values.split(" "))
                    .map(value -> ProducerRecord.ofText(in, "key", value))
                    .toList()))
        .await();
  }

  private ProducerRecord copy(ConsumerRecord record) {
    return new ProducerRecord(out, record.key(), record.value());
  }

  private List<String> awaitOutputs(int count) {
    Await.until(count + " outputs", () -> outputs.size() >= count);
    return outputs.stream().map(ConsumerRecord::valueText).toList();
  }

  private long committed() {
    return admin.groupOffsets(in, List.of()).await().stream()
        .mapToLong(each -> each.committed().offset())
        .sum();
  }

  /** Sends HTTP requests at once, whose handler gets the id of its trace. */
  private void request(int count, Function<String, Future<?>> handler) {
    HttpServer server =
        vertx
            .createHttpServer()
            .requestHandler(
                request ->
                    handler
                        .apply(Span.current().getSpanContext().getTraceId())
                        .onFailure(unhandled::add)
                        .onComplete(done -> request.response().end()))
            .listen(0, "127.0.0.1")
            .await();
    HttpClient http = vertx.createHttpClient();
    Future.all(
            Stream.generate(
                    () ->
                        http.request(HttpMethod.GET, server.actualPort(), "127.0.0.1", "/")
                            .compose(each -> each.send()))
                .limit(count)
                .toList())
        .eventually(http::close)
        .await();
  }

  @ParameterizedTest
  @MethodSource(MODELS)
  void shouldRetryAndSkipOnlyTheRecordsWhoseResultsAreRefused(ThreadingModel model) {
    // given
    load("a large b nothing null c");
    List<String> failures = new CopyOnWriteArrayList<>();
    ProcessOptions options =
        new ProcessOptions()
            .skipIf(
                (record, failure, attempts) -> {
                  assertThat(Vertx.currentContext().threadingModel()).isEqualTo(model);
                  failures.add(record.valueText() + attempts);
                  return Future.succeededFuture(attempts == 2);
                });

    // when
    String id =
        deploy(
            model,
            consumer ->
                consumer.transform(
                    options,
                    record ->
                        Future.succeededFuture(
                            switch (record.valueText()) {
                              case "large" ->
                                  List.of(
                                      copy(record),
                                      new ProducerRecord(out, null, new byte[20_000]));
                              case "nothing" -> List.of();
                              case "null" -> null;
                              default -> List.of(copy(record));
                            })));
    Await.until("a commit past the input's marker", () -> committed() == 7);
    vertx.undeploy(id).await();

    // then
    assertThat(awaitOutputs(3)).containsExactly("a", "b", "c");
    assertThat(failures).containsOnly("large1", "large2", "null1", "null2");
  }

  @ParameterizedTest
  @MethodSource(MODELS)
  void shouldResetTheStateOfAHandlerWhoseResultsAreDiscarded(ThreadingModel model) {
    // given
    load("a b large c large d");
    AtomicLong count = new AtomicLong();
    RebalanceListener resetting =
        new RebalanceListener() {
          @Override
          public void onAssigned(Map<TopicPartition, Long> positions) {
            assertThat(Vertx.currentContext().threadingModel()).isEqualTo(model);
            // The second refusal follows one skipped record.
            positions.values().forEach(offset -> count.set(offset == 4 ? 3 : offset));
          }
        };
    ProcessOptions options =
        new ProcessOptions()
            .skipIf((record, failure, attempts) -> Future.succeededFuture(attempts == 2));

    // when
    deploy(
        model,
        consumer ->
            consumer
                .rebalanceListener(resetting)
                .transform(
                    options,
                    record -> {
                      String padding = record.valueText().equals("large") ? " ".repeat(20_000) : "";
                      String value = record.valueText() + count.incrementAndGet() + padding;
                      return Future.succeededFuture(
                          List.of(ProducerRecord.ofText(out, null, value)));
                    }));

    // then
    assertThat(awaitOutputs(4)).containsExactly("a1", "b2", "c3", "d4");
  }

  @Test
  void shouldLinkABatchToTheTracesOfItsRecords() {
    // given
    request(
        1,
        trace ->
            producer.sendTransaction(
                Transaction.of(Collections.nCopies(3, ProducerRecord.ofText(in, "key", trace)))));
    String trace = spans.get(0).getTraceId();

    // when
    deploy(
        ThreadingModel.EVENT_LOOP, consumer -> consumer.processBatches(batch -> producer.flush()));

    // then
    Await.until("the batch's span", () -> !spansNamed("millrace_batch").isEmpty());
    SpanData batch = spansNamed("millrace_batch").get(0);
    List<SpanData> linked =
        batch.getLinks().stream().map(link -> span(link.getSpanContext().getSpanId())).toList();
    assertThat(linked).map(SpanData::getTraceId).containsExactly(trace, trace, trace);
    assertThat(linked).map(span -> tag(span, "millrace.offset")).containsExactly("0", "1", "2");
    assertThat(tag(batch, "consumer.group.name")).isEqualTo(in);
    assertThat(tag(batch, "destination.partition.id"))
        .isNotNull()
        .isEqualTo(tag(spansNamed("millrace_send").get(0), "destination.partition.id"));
  }

  private List<SpanData> spansNamed(String name) {
    return spans.stream().filter(span -> span.getName().equals(name)).toList();
  }

  private static String tag(SpanData span, String name) {
    return span.getAttributes().get(AttributeKey.stringKey("messaging." + name));
  }

  @Test
  void shouldAddNoHeadersAndNoSpansIfTracingIsDisabled() {
    // given
    Map<String, String> untraced = Map.of("tracing.enable", "false");
    Producer quiet = millrace.producer(untraced);
    Consumer consumer = millrace.consumer(untraced);
    consumer.transform(record -> Future.succeededFuture(List.of(copy(record))));
    consumer.subscribe(Subscription.topics(in));

    // when
    request(1, trace -> quiet.send(ProducerRecord.ofText(out, null, "x")));
    request(1, trace -> producer.send(ProducerRecord.ofText(in, null, "y")));

    // then
    assertThat(awaitOutputs(2)).containsExactly("x", "y");
    assertThat(outputs).allMatch(output -> output.headers().isEmpty());
    assertThat(spans).map(SpanData::getName).containsOnly("GET", "millrace_send");
    assertThat(spansNamed("millrace_send")).hasSize(1);
  }

  @Test
  void shouldWaitForAMissingOutputTopicAndRefuseOtherCommits() {
    // given
    load("a");
    Consumer consumer = millrace.consumer();
    consumer.transform(
        record ->
            Future.succeededFuture(
                List.of(copy(record), ProducerRecord.ofText(out + "2", null, "x"))));
    consumer.subscribe(Subscription.topics(in)).await();
    Await.until("a retry", () -> consumer.metrics().retries() > 0);
    assertThatThrownBy(() -> consumer.commit().await()).hasMessageContaining("transform");
    assertThat(committed()).isZero();

    // when
    admin.createTopic(new TopicName(out + "2"), 1, Map.of(), false).await();

    // then
    assertThat(awaitOutputs(1)).containsExactly("a");
  }

  @ParameterizedTest
  @MethodSource(MODELS)
  void shouldCommitARunningTransformWhenItIsUndeployed(ThreadingModel model) {
    // given
    load("a b");
    Promise<Consumer> working = Promise.promise();
    Promise<Void> gate = Promise.promise();
    String id =
        deploy(
            model,
            consumer ->
                consumer.transform(
                    record -> {
                      working.complete(consumer);
                      return gate.future().map(List.of(copy(record)));
                    }));
    Consumer consumer = working.future().await();

    // when
    consumer.pause();
    Future<Void> undeployed = vertx.undeploy(id);
    Await.until("the undeployment", consumer.loop()::isOwnerClosing);
    gate.complete();
    undeployed.await();

    // then
    assertThat(committed()).isEqualTo(1);
    assertThat(awaitOutputs(1)).containsExactly("a");
  }

  @ParameterizedTest
  @MethodSource(MODELS)
  void shouldRetryAFailedBatchRecordByRecord(ThreadingModel model) {
    // given
    load("a b c d e ! g h i j");
    List<String> calls = new CopyOnWriteArrayList<>();
    ProcessOptions options =
        new ProcessOptions().skipIf((record, failure, attempts) -> Future.succeededFuture(true));

    // when
    String id =
        deploy(
            model,
            consumer ->
                consumer.processBatches(
                    options,
                    batch -> {
                      String values =
                          batch.stream()
                              .map(ConsumerRecord::valueText)
                              .collect(Collectors.joining());
                      calls.add(values);
                      return values.contains("!")
                          ? Future.failedFuture("invalid")
                          : producer.flush();
                    }));
    Await.until("the last batch", () -> calls.contains("ij"));
    vertx.undeploy(id).await();

    // then
    assertThat(calls).containsExactly("abcd", "e!gh", "e", "!", "g", "h", "ij");
    assertThat(committed()).isGreaterThanOrEqualTo(10);
    assertThat(spans).filteredOn(span -> span.getName().equals("millrace_batch")).hasSize(3);
  }

  static Stream<Arguments> handlers() {
    return VerticlesIT.models()
        .flatMap(
            model ->
                Stream.of("process", "transform", "queue").map(kind -> Arguments.of(model, kind)));
  }

  @ParameterizedTest
  @MethodSource("handlers")
  void shouldCarryEachTraceFromItsRequestToASecondSend(ThreadingModel model, String kind) {
    // given
    request(20, trace -> producer.send(ProducerRecord.ofText(in, trace, trace)));
    ProcessOptions options = new ProcessOptions().concurrency(4);
    Function<ConsumerRecord, Future<ProducerRecord>> work =
        record -> vertx.timer(5).map(copy(record));

    // when
    deploy(
        model,
        consumer ->
            switch (kind) {
              case "process" ->
                  consumer.process(options, record -> work.apply(record).compose(producer::send));
              case "transform" ->
                  consumer.transform(
                      options, record -> work.apply(record).map(made -> List.of(made)));
              default ->
                  millrace
                      .queueWorker(Map.of("group.id", out))
                      .process(
                          List.of(in), job -> work.apply(job.record()).compose(producer::send));
            });

    // then
    assertThat(awaitOutputs(20)).doesNotHaveDuplicates();
    Await.until("four spans for each request", () -> spans.size() == 80);
    for (ConsumerRecord output : outputs) {
      SpanData second = span(output.headerText("traceparent").split("-")[2]);
      SpanData handler = span(second.getParentSpanId());
      SpanData first = span(handler.getParentSpanId());
      assertThat(List.of(span(first.getParentSpanId()), first, handler, second))
          .allMatch(span -> span.getTraceId().equals(output.valueText()))
          .map(SpanData::getName)
          .containsExactly("GET", "millrace_send", "millrace_receive", "millrace_send");
      assertThat(handler.getEndEpochNanos()).isGreaterThan(second.getStartEpochNanos());
    }
  }

  @ParameterizedTest
  @MethodSource(MODELS)
  void shouldKeepADeadLetterInTheTraceOfItsRecord(ThreadingModel model) {
    // given
    request(8, trace -> producer.send(ProducerRecord.ofText(in, trace, trace)));
    ProcessOptions options =
        new ProcessOptions()
            .concurrency(4)
            .skipIf((record, failure, attempts) -> producer.send(copy(record)).map(true));

    // when
    deploy(model, consumer -> consumer.process(options, record -> Future.failedFuture("invalid")));

    // then
    awaitOutputs(8);
    assertThat(outputs)
        .allSatisfy(
            letter -> assertThat(letter.headerText("traceparent")).contains(letter.valueText()));
  }

  private SpanData span(String id) {
    return spans.stream().filter(span -> span.getSpanId().equals(id)).findAny().orElseThrow();
  }

  @Test
  void shouldTraceAPlainHandlerAndReportWhatItThrows() {
    // given
    request(
        1,
        trace ->
            producer.send(
                ProducerRecord.ofText(in, null, trace)
                    .withHeaders(List.of(new RecordHeader("empty", null)))));
    Promise<Throwable> thrown = Promise.promise();

    // when
    millrace
        .consumer(Map.of("handler.backoff.ms", "30s"))
        .exceptionHandler(thrown::complete)
        .handler(
            record -> {
              producer.send(copy(record));
              throw new IllegalStateException("late");
            })
        .subscribe(Subscription.topics(in));

    // then
    String trace = awaitOutputs(1).get(0);
    assertThat(outputs.get(0).headerText("traceparent")).contains(trace);
    assertThat(thrown.future().await()).hasMessage("late");
  }

  @Test
  void shouldKeepTheHeaderOfAnInterceptor() {
    // given
    producer.interceptor(
        new ClientInterceptor() {
          @Override
          public ProducerRecord onSend(
              ProducerRecord record, CompletionStage<RecordMetadata> outcome) {
            return record.withHeader("traceparent", "own");
          }
        });

    // when
    request(1, trace -> producer.send(ProducerRecord.ofText(out, null, "x")));

    // then
    awaitOutputs(1);
    assertThat(outputs.get(0).headers()).hasSize(1);
    assertThat(outputs.get(0).headerText("traceparent")).isEqualTo("own");
  }

  @Test
  void shouldRecognizeAMessageIdInAnotherTrace() {
    // given
    List<SentMessage> answers = new CopyOnWriteArrayList<>();

    // when
    request(
        2,
        trace ->
            producer
                .sendOnce("id", List.of(ProducerRecord.ofText(out, "k", "x")))
                .map(answers::add));

    // then
    assertThat(answers).map(SentMessage::isDuplicate).containsExactlyInAnyOrder(false, true);
    awaitOutputs(1);
    assertThat(outputs.get(0).headerText("traceparent")).isNotNull();
  }

  @ParameterizedTest
  @CsvSource({"tcp, tcp.port", "websocket, http.port"})
  void shouldNameTheRightPortAtTheKafkaPort(String via, String setting) {
    // given
    Producer lost =
        millrace.producer(
            Map.of(
                "bootstrap.servers",
                nodes.addresses(Listener.KAFKA),
                "via",
                via,
                "max.block.ms",
                "200"));

    // when // then
    Await.until(
        "advice on the port",
        () ->
            lost.send(ProducerRecord.ofText(out, null, "x"))
                .map("")
                .otherwise(Throwable::getMessage)
                .await()
                .matches(".*Kafka port.*" + setting + ".*"));
  }
}
