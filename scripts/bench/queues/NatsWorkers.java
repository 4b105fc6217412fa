import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/** Pull consumers of a JetStream stream in files, which acknowledge each message. */
final class NatsWorkers extends Workers {
  private static final int MAX_PUBLISHES_IN_FLIGHT = 2_000;

  private final String name;
  private final Connection connection;

  NatsWorkers(String address, String name, int count) throws Exception {
    this.name = name;
    this.connection = Nats.connect("nats://" + address);
    connection
        .jetStreamManagement()
        .addStream(
            StreamConfiguration.builder().name(name).subjects(name).storageType(StorageType.File).build());
    connection
        .jetStreamManagement()
        .addOrUpdateConsumer(
            name,
            ConsumerConfiguration.builder()
                .durable(name)
                .ackPolicy(AckPolicy.Explicit)
                .maxAckPending(MAX_UNACKNOWLEDGED)
                .build());
    for (int i = 0; i < count; i++) {
      start(worker(Nats.connect("nats://" + address), Math.min(RECORDS_PER_FETCH, MAX_UNACKNOWLEDGED / count)));
    }
  }

  /** A fetch waits until it is full, so all of them together must fit the limit. */
  private Worker worker(Connection own, int recordsPerFetch) throws Exception {
    JetStreamSubscription subscription =
        own.jetStream().subscribe(null, PullSubscribeOptions.bind(name, name));
    return new Worker() {
      @Override
      public int work() {
        List<Message> messages = subscription.fetch(recordsPerFetch, Duration.ofMillis(100));
        messages.forEach(Message::ack);
        return messages.size();
      }

      @Override
      public void close() throws InterruptedException {
        own.close();
      }
    };
  }

  @Override
  void fill(int records) throws Exception {
    JetStream stream = connection.jetStream();
    byte[] value = new byte[RECORD_BYTES];
    List<Future<PublishAck>> sent = new ArrayList<>();
    for (int i = 1; i <= records; i++) {
      sent.add(stream.publishAsync(name, value));
      if (sent.size() == MAX_PUBLISHES_IN_FLIGHT || i == records) {
        for (Future<PublishAck> each : sent) {
          each.get();
        }
        sent.clear();
      }
    }
  }

  @Override
  void close() throws Exception {
    super.close();
    connection.close();
  }
}
