package io.millrace.test;

import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;
import org.springframework.test.context.support.DirtiesContextTestExecutionListener;

/**
 * Spring's side of {@link Millrace}, which Spring finds in the artifact's {@code spring.factories}.
 * It gives a context the addresses of its broker, and closes the context of a fresh broker after
 * its class.
 */
final class SpringSupport implements ContextCustomizerFactory, TestExecutionListener, Ordered {
  @Override
  public @Nullable ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    return spec(testClass).map(Addresses::new).orElse(null);
  }

  @Override
  public void afterTestClass(TestContext context) {
    if (BrokerSpec.of(context.getTestClass()).flatMap(BrokerSpec::owner).isPresent()) {
      context.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
    }
  }

  @Override
  public int getOrder() {
    return new DirtiesContextTestExecutionListener().getOrder();
  }

  private static Optional<BrokerSpec> spec(Class<?> type) {
    boolean isNested = type.isMemberClass() && !Modifier.isStatic(type.getModifiers());
    return BrokerSpec.of(type)
        .or(() -> isNested ? spec(type.getEnclosingClass()) : Optional.empty());
  }

  /** Part of the key by which Spring caches a context, so each broker has contexts of its own. */
  private record Addresses(BrokerSpec spec) implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      BrokerPool<MillraceBroker>.Lease lease = BrokerPool.ofJvm().acquire(spec);
      // Registered first, so it is destroyed after the application's clients.
      ((DefaultSingletonBeanRegistry) context.getBeanFactory())
          .registerDisposableBean(MillraceBroker.class.getName(), lease::release);
      context
          .getEnvironment()
          .getPropertySources()
          .addFirst(new MapPropertySource("millrace", properties(lease.broker())));
    }

    /** An application's address for one kind of client would win over the common one. */
    private static Map<String, Object> properties(MillraceBroker broker) {
      Map<String, Object> properties = new HashMap<>();
      for (String clients : List.of("", "producer.", "consumer.", "streams.")) {
        String prefix = "spring.kafka." + clients;
        properties.put(prefix + "bootstrap-servers", broker.bootstrapServers());
        properties.put(prefix + "properties.schema.registry.url", broker.registryUrl());
      }
      properties.put("millrace.http-url", broker.httpUrl());
      properties.put("millrace.tcp-address", broker.tcpAddress());
      return properties;
    }
  }
}
