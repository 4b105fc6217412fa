import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import java.util.Map;

public class Send {
  public static void main(String[] args) throws Exception {
    try (var producer = BlockingProducer.open(Map.of("bootstrap.servers", "127.0.0.1:7070"))) {
      var stored = producer.send(ProducerRecord.ofText("gates", "ATL", "boarding")).get();
      System.out.println("stored at offset " + stored.offset());
    }
  }
}
