package orders;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.GroupWorker;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SchemaRegistry;
import io.millrace.client.Serde;
import io.millrace.client.Subscription;
import io.millrace.model.StreamException;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;

/** A service that prints the id of each order that it has handled. */
@SpringBootApplication(proxyBeanMethods = false)
public class OrderService {
  record Order(long id, int workSeconds) {}

  record Customer(String name, @JsonIgnore String password) {}

  public static void main(String[] arguments) {
    SpringApplication.run(OrderService.class, arguments);
  }

  @Bean
  GroupWorker orders(@Value("${brokers}") String brokers) {
    var settings =
        Map.of(
            "bootstrap.servers", brokers, "group.id", "shipping", "auto.offset.reset", "earliest");
    return GroupWorker.builder(settings, Subscription.topics("orders"))
        .buildBatches(OrderService::ship);
  }

  @Bean
  ApplicationListener<ApplicationReadyEvent> startWhenReady(GroupWorker orders) {
    return ready -> orders.start();
  }

  private static void ship(List<ConsumerRecord> records) throws InterruptedException {
    for (ConsumerRecord record : records) {
      Order order = record.value(Serde.json(Order.class));
      if (order.workSeconds() > 0) {
        System.out.println("a slow batch begins");
        Thread.sleep(order.workSeconds() * 1_000L);
      }
      System.out.println("handled " + order.id());
    }
  }

  /** Uses each library that the client has a private copy of for its serdes. */
  @Bean
  @ConditionalOnProperty("registry")
  ApplicationRunner serdes(@Value("${registry}") String url) {
    return arguments -> {
      SchemaRegistry registry = SchemaRegistry.at(url);
      Serde<Order> serde = registry.values(Order.class);
      for (String topic : List.of("AVRO", "JSON", "PROTOBUF")) {
        var value = ProducerRecord.of(topic, null, new Order(7, 1), serde).value();
        System.out.println(
            "decoded " + new ConsumerRecord(topic, 0, 0, 0, null, value, List.of()).value(serde));
      }
      printRefusal(() -> ProducerRecord.of("JSON", null, "[]", registry.values(Serde.text())));
      printRefusal(
          () ->
              ProducerRecord.of(
                  "customers", null, new Customer("ann", "secret"), Serde.json(Customer.class)));
      System.out.println("serdes are done");
    };
  }

  private static void printRefusal(Runnable encoding) {
    try {
      encoding.run();
    } catch (StreamException e) {
      System.out.println("refused: " + e.getMessage());
    }
  }
}
