package echo;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.model.StreamException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A web service that writes a record and reads it back, with the settings in a request's query. */
@SpringBootApplication
@RestController
public class Echo {
  public static void main(String[] args) {
    SpringApplication.run(Echo.class, args);
  }

  @GetMapping("/")
  Mono<String> echo(@RequestParam Map<String, String> query) {
    return Mono.fromCallable(() -> answer(query)).subscribeOn(Schedulers.boundedElastic());
  }

  private static String answer(Map<String, String> query) throws Exception {
    Map<String, String> settings = new HashMap<>(query);
    String text = settings.remove("text");
    try (BlockingProducer producer = BlockingProducer.open(settings)) {
      producer.send(ProducerRecord.ofText("echoes", null, text)).get();
    } catch (StreamException | LinkageError e) {
      return "refused: " + e.getMessage();
    }
    settings.remove("compression.type");
    try (BlockingConsumer consumer = BlockingConsumer.open(settings)) {
      consumer.subscribe(Subscription.topics("echoes").from(StartPosition.last(1)));
      return consumer.poll(Duration.ofSeconds(20)).get(0).valueText();
    }
  }
}
