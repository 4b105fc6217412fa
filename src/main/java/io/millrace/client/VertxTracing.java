package io.millrace.client;

import io.millrace.record.RecordHeader;
import io.vertx.core.Future;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.spi.tracing.TagExtractor;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.tracing.TracingPolicy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The spans of sends and handlers, for the tracer of the calling Vert.x context. As in Vert.x's
 * Kafka client, a send only continues a trace, a handler may begin one, and each of the tracer's
 * fields is a record header.
 *
 * <p>Threading: any.
 */
final class VertxTracing {
  private static final Tags TAGS = new Tags();

  private final ContextInternal context;
  private final VertxTracer<Object, Object> tracer;

  @SuppressWarnings("unchecked") // A tracer only gets back the spans that it has made.
  private VertxTracing(ContextInternal context) {
    this.context = context;
    this.tracer = context.tracer();
  }

  /** Null outside Vert.x, or if that has no tracer. */
  static @Nullable VertxTracing ofCaller() {
    ContextInternal context = ContextInternal.current();
    return context == null || context.tracer() == null ? null : new VertxTracing(context);
  }

  /** Begins the span of a send, and adds those of its headers that the record lacks. */
  ProducerRecord send(ProducerRecord record, CompletionStage<?> outcome) {
    Map<String, String> fields = new LinkedHashMap<>();
    Object span =
        tracer.sendRequest(
            context,
            SpanKind.MESSAGING,
            TracingPolicy.PROPAGATE,
            record.topic(),
            "millrace_send",
            fields::put,
            TAGS);
    var unused =
        outcome.whenComplete(
            (written, failure) -> {
              // A write whose condition does not hold is cancelled, and is no error.
              Throwable error = failure instanceof CancellationException ? null : failure;
              tracer.receiveResponse(context, null, span, error, TagExtractor.empty());
            });
    record.headers().forEach(header -> fields.remove(header.key()));
    ProducerRecord traced = record;
    for (Map.Entry<String, String> field : fields.entrySet()) {
      traced = traced.withHeader(field.getKey(), field.getValue());
    }
    return traced;
  }

  /**
   * Calls a handler in a span that ends with its future. The call has a context of its own, which
   * its timers and futures inherit. A batch belongs to no single trace, so it begins one, and each
   * of its records has a span in that record's trace.
   *
   * @param handler does not throw
   */
  Future<?> handle(List<ConsumerRecord> records, Supplier<Future<?>> handler) {
    List<Span> spans = new ArrayList<>();
    records.forEach(
        record -> spans.add(begin("millrace_receive", record.topic(), fieldsOf(record))));
    if (records.size() > 1) {
      spans.add(begin("millrace_batch", records.get(0).topic(), Map.of()));
    }
    Future<?> work = Callbacks.within(spans.get(spans.size() - 1).context(), handler);
    return work.onComplete(done -> spans.forEach(span -> end(span, done.cause())));
  }

  /** Calls a skip policy in its record's trace, so that a dead letter stays in that trace. */
  Future<Boolean> askPolicy(ConsumerRecord record, Callable<Future<Boolean>> policy) {
    Span span = begin("millrace_skip_if", record.topic(), fieldsOf(record));
    Callable<Future<Boolean>> checked =
        () -> Objects.requireNonNull(policy.call(), "skipIf has returned null, expected a future");
    return Callbacks.within(span.context(), () -> GroupHandling.outcome(checked))
        .onComplete(done -> end(span, done.cause()));
  }

  private record Span(ContextInternal context, @Nullable Object ofTracer) {}

  private Span begin(String operation, String topic, Map<String, String> fields) {
    ContextInternal own = context.unwrap().duplicate();
    return new Span(
        own,
        tracer.receiveRequest(
            own,
            SpanKind.MESSAGING,
            TracingPolicy.ALWAYS,
            topic,
            operation,
            fields.entrySet(),
            TAGS));
  }

  private void end(Span span, @Nullable Throwable failure) {
    tracer.sendResponse(span.context(), null, span.ofTracer(), failure, TagExtractor.empty());
  }

  private static Map<String, String> fieldsOf(ConsumerRecord record) {
    Map<String, String> fields = new LinkedHashMap<>();
    for (RecordHeader header : record.headers()) {
      ByteBuffer value = header.value();
      if (value != null) {
        fields.put(header.key(), StandardCharsets.UTF_8.decode(value.duplicate()).toString());
      }
    }
    return fields;
  }

  /** The attributes of a topic's span, under OpenTelemetry's names. */
  private static final class Tags implements TagExtractor<String> {
    @Override
    public int len(String topic) {
      return 2;
    }

    @Override
    public String name(String topic, int index) {
      return index == 0 ? "messaging.system" : "messaging.destination.name";
    }

    @Override
    public String value(String topic, int index) {
      return index == 0 ? "millrace" : topic;
    }
  }
}
