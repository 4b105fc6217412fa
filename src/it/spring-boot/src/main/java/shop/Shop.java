package shop;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

/** An application that reads orders. */
@SpringBootApplication
public class Shop {
  private final BlockingQueue<String> orders = new LinkedBlockingQueue<>();

  @KafkaListener(topics = "orders", groupId = "shop")
  void onOrder(String order) {
    orders.add(order);
  }

  /** The next order; null if none comes. */
  public String nextOrder() throws InterruptedException {
    return orders.poll(30, TimeUnit.SECONDS);
  }
}
