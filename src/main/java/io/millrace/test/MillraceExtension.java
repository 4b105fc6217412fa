package io.millrace.test;

import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * JUnit's side of {@link Millrace}: holds a lease while a class runs. It uses only what JUnit 5 and
 * 6 have in common.
 */
final class MillraceExtension implements BeforeAllCallback, AfterAllCallback, ParameterResolver {
  private static final Namespace NAMESPACE = Namespace.create(MillraceExtension.class);

  /** Keeps the lease's type through JUnit's store. */
  private record Held(BrokerPool<MillraceBroker>.Lease lease) {}

  @Override
  public void beforeAll(ExtensionContext context) {
    broker(context).requireRunning();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    Held held = context.getStore(NAMESPACE).remove(spec(context), Held.class);
    if (held != null) {
      held.lease().release();
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == MillraceBroker.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return broker(context);
  }

  /**
   * The first call has the context of the class: from {@link #beforeAll}, or earlier for the
   * constructor of a class with one instance. Methods and nested classes find its lease.
   */
  private static MillraceBroker broker(ExtensionContext context) {
    BrokerSpec spec = spec(context);
    ExtensionContext.Store store = context.getStore(NAMESPACE);
    Held held = store.get(spec, Held.class);
    if (held == null) {
      held = new Held(BrokerPool.ofJvm().acquire(spec));
      store.put(spec, held);
    }
    return held.lease().broker();
  }

  private static BrokerSpec spec(ExtensionContext context) {
    Optional<BrokerSpec> own = context.getTestClass().flatMap(BrokerSpec::of);
    return own.orElseGet(() -> spec(context.getParent().orElseThrow()));
  }
}
