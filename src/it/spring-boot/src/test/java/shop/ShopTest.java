package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.test.Millrace;
import io.millrace.test.MillraceBroker;
import java.net.URI;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.kafka.core.KafkaTemplate;

/** Classes with shared and fresh brokers, one after the other in one JVM. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class ShopTest {
  private static Used shared;
  private static Used fresh;

  private record Used(MillraceBroker broker, ConfigurableApplicationContext context) {}

  @AfterAll
  static void shouldHaveClosedOnlyTheFreshBrokerAndItsContext() {
    assertThat(fresh.context().isActive()).isFalse();
    assertThat(fresh.broker().dataDirectory()).doesNotExist();
    assertThat(shared.broker().dataDirectory()).exists();
  }

  @SpringBootTest
  abstract static class Orders {
    @Autowired Shop shop;
    @Autowired KafkaTemplate<String, String> template;
    @Autowired ConfigurableApplicationContext context;

    /** Sends an order through the listener; returns its offset. */
    long order(String text) throws Exception {
      long offset = template.send("orders", text).get().getRecordMetadata().offset();
      assertThat(shop.nextOrder()).isEqualTo(text);
      return offset;
    }
  }

  @Nested
  @Order(1)
  @Millrace(topics = "orders")
  class First extends Orders {
    @Test
    void shouldReceiveAnOrder(MillraceBroker broker) throws Exception {
      shared = new Used(broker, context);
      assertThat(order("tea")).isZero();
    }

    @Test
    void shouldBeToldTheRegistry() throws Exception {
      Object url =
          template.getProducerFactory().getConfigurationProperties().get("schema.registry.url");
      try (var subjects = URI.create(url + "/subjects").toURL().openStream()) {
        assertThat(subjects).hasContent("[]");
      }
    }

    @Nested
    class Inner {
      @Autowired ConfigurableApplicationContext inner;

      @Test
      void shouldHaveTheBrokerOfItsOuterClass(MillraceBroker broker) {
        assertThat(inner).isSameAs(context);
        assertThat(inner.getEnvironment().getProperty("millrace.http-url"))
            .isEqualTo(broker.httpUrl());
      }
    }
  }

  /** With one instance, Spring needs the broker before JUnit calls any extension. */
  @Nested
  @Order(2)
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  @Millrace(topics = "orders", fresh = true)
  class Fresh extends Orders {
    @Test
    void shouldHaveABrokerAndAContextOfItsOwn(MillraceBroker broker) throws Exception {
      fresh = new Used(broker, context);
      assertThat(order("milk")).isZero();
      assertThat(context).isNotSameAs(shared.context());
      assertThat(template.getProducerFactory().getConfigurationProperties().toString())
          .contains(broker.bootstrapServers());
    }
  }

  @Nested
  @Order(3)
  @Millrace(topics = "orders")
  class Again extends Orders {
    @Test
    void shouldShareTheBrokerAndTheContext(MillraceBroker broker) throws Exception {
      assertThat(new Used(broker, context)).isEqualTo(shared);
      assertThat(order("cake")).isOne();
    }
  }
}
