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
  private final String group;
  private final VertxTracer<Object, Object> tracer;

  @SuppressWarnings("unchecked") // A tracer only gets back the spans that it has made.
  private VertxTracing(ContextInternal context, String group) {
    this.group = group;
    this.context = context;
    this.tracer = context.tracer();
  }

  /** Null outside Vert.x, or if that has no tracer. */
  static @Nullable VertxTracing ofCaller(String group) {
    ContextInternal context = ContextInternal.current();
    return context == null || context.tracer() == null ? null : new VertxTracing(context, group);
  }

  /** Begins the span of a send, and adds those of its headers that the record lacks. */
  ProducerRecord send(ProducerRecord record, CompletionStage<RecordMetadata> outcome) {
    Map<String, String> fields = new LinkedHashMap<>();
    Object span =
        tracer.sendRequest(
            context,
            SpanKind.MESSAGING,
            TracingPolicy.PROPAGATE,
            tags(record.topic()),
            "millrace_send",
            fields::put,
            TAGS);
    var _ =
        outcome.whenComplete(
            (written, failure) -> {
              // A write whose condition does not hold is cancelled, and is no error.
              Throwable error = failure instanceof CancellationException ? null : failure;
              Map<String, String> tags =
                  written == null
                      ? Map.of()
                      : tags(record.topic(), written.partition(), written.offset());
              tracer.receiveResponse(context, tags, span, error, TAGS);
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
   * its timers and futures inherit. A batch belongs to no single trace, so it begins one. Each of
   * its records has a span in that record's trace, to which the batch's span links.
   *
   * @param handler does not throw
   */
  Future<?> handle(List<ConsumerRecord> records, Supplier<Future<?>> handler) {
    List<Span> spans = new ArrayList<>();
    records.forEach(record -> spans.add(begin("millrace_receive", tags(record), fieldsOf(record))));
    if (records.size() > 1) {
      Map<String, String> tags = tags(records.get(0));
      tags.put("messaging.batch.message_count", String.valueOf(records.size()));
      Span batch = begin("millrace_batch", tags, Map.of());
      SpanLinks.add(tracer, batch.context(), spans.stream().map(Span::context).toList());
      spans.add(batch);
    }
    Future<?> work = Callbacks.within(spans.get(spans.size() - 1).context(), handler);
    return work.onComplete(done -> spans.forEach(span -> end(span, done.cause())));
  }

  /** Calls a skip policy in its record's trace, so that a dead letter stays in that trace. */
  Future<Boolean> askPolicy(ConsumerRecord record, Callable<Future<Boolean>> policy) {
    Span span = begin("millrace_skip_if", tags(record), fieldsOf(record));
    Callable<Future<Boolean>> checked =
        () -> Objects.requireNonNull(policy.call(), "skipIf has returned null, expected a future");
    return Callbacks.within(span.context(), () -> Callbacks.outcome(checked))
        .onComplete(done -> end(span, done.cause()));
  }

  private record Span(ContextInternal context, @Nullable Object ofTracer) {}

  private Span begin(String operation, Map<String, String> tags, Map<String, String> fields) {
    ContextInternal own = context.unwrap().duplicate();
    return new Span(
        own,
        tracer.receiveRequest(
            own,
            SpanKind.MESSAGING,
            TracingPolicy.ALWAYS,
            tags,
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

  /** The attributes of a span, under OpenTelemetry's names where it has some. */
  private Map<String, String> tags(String topic) {
    Map<String, String> tags = new LinkedHashMap<>();
    tags.put("messaging.system", "millrace");
    tags.put("messaging.destination.name", topic);
    if (!group.isEmpty()) {
      tags.put("messaging.consumer.group.name", group);
    }
    return tags;
  }

  private Map<String, String> tags(String topic, int partition, long offset) {
    Map<String, String> tags = tags(topic);
    tags.put("messaging.destination.partition.id", String.valueOf(partition));
    tags.put("messaging.millrace.offset", String.valueOf(offset));
    return tags;
  }

  private Map<String, String> tags(ConsumerRecord record) {
    return tags(record.topic(), record.partition(), record.offset());
  }

  /** The adapter that shows a map of attributes to a tracer. */
  private static final class Tags implements TagExtractor<Map<String, String>> {
    @Override
    public int len(Map<String, String> tags) {
      return tags.size();
    }

    @Override
    public String name(Map<String, String> tags, int index) {
      return List.copyOf(tags.keySet()).get(index);
    }

    @Override
    public String value(Map<String, String> tags, int index) {
      return List.copyOf(tags.values()).get(index);
    }
  }
}
