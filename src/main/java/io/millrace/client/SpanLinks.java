package io.millrace.client;

import io.vertx.core.internal.ContextInternal;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The links between OpenTelemetry's spans. Vert.x's interface for tracers has no links, and the
 * client does not depend on OpenTelemetry, so its API is called by reflection.
 *
 * <p>Threading: any.
 */
final class SpanLinks {
  private static final Logger LOG = LoggerFactory.getLogger(SpanLinks.class);

  private static final ClassValue<Optional<SpanLinks>> BY_TRACER =
      new ClassValue<>() {
        @Override
        protected Optional<SpanLinks> computeValue(Class<?> tracer) {
          try {
            return Optional.of(new SpanLinks(tracer.getClassLoader()));
          } catch (ReflectiveOperationException e) {
            LOG.debug("Spans of {} get no links: {}", tracer.getName(), e.toString());
            return Optional.empty();
          }
        }
      };

  private final Method current;
  private final Method getSpanContext;
  private final Method addLink;

  private SpanLinks(ClassLoader loader) throws ReflectiveOperationException {
    Class<?> span = Class.forName("io.opentelemetry.api.trace.Span", true, loader);
    current = span.getMethod("current");
    getSpanContext = span.getMethod("getSpanContext");
    addLink = span.getMethod("addLink", getSpanContext.getReturnType());
  }

  /** Links the span of one context to those of others, if the tracer is OpenTelemetry's. */
  static void add(Object tracer, ContextInternal from, List<ContextInternal> targets) {
    BY_TRACER.get(tracer.getClass()).ifPresent(links -> links.link(from, targets));
  }

  private void link(ContextInternal from, List<ContextInternal> targets) {
    Object span = spanOf(from);
    for (ContextInternal target : targets) {
      call(addLink, span, call(getSpanContext, spanOf(target)));
    }
  }

  private Object spanOf(ContextInternal context) {
    return Callbacks.within(context, () -> call(current, current.getDeclaringClass()));
  }

  private static Object call(Method method, Object receiver, Object... arguments) {
    try {
      return method.invoke(receiver, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("OpenTelemetry has failed in " + method.getName(), e);
    }
  }
}
