import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Kafka's share consumers with their defaults: each poll accepts the records of the one before. */
final class ShareWorkers extends Workers {
  private final String name;
  private final KafkaProducer<byte[], byte[]> producer;

  ShareWorkers(String bootstrap, String name, int count) throws Exception {
    this.name = name;
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap);
    List<KafkaShareConsumer<byte[], byte[]>> consumers = new ArrayList<>();
    try (Admin admin = Admin.create(settings)) {
      admin.createTopics(List.of(new NewTopic(name, PARTITIONS, (short) 1))).all().get();
      ConfigEntry earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.GROUP, name),
                  List.of(new AlterConfigOp(earliest, AlterConfigOp.OpType.SET))))
          .all()
          .get();
      for (int i = 0; i < count; i++) {
        consumers.add(
            new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "group.id", name, "enable.metrics.push", false),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer()));
        consumers.get(i).subscribe(List.of(name));
      }
      while (!areAssigned(admin, count)) {
        consumers.forEach(consumer -> consumer.poll(Duration.ofMillis(Math.max(1, 200 / count))));
      }
    }
    consumers.forEach(consumer -> start(worker(consumer)));
    this.producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private boolean areAssigned(Admin admin, int count) throws Exception {
    try {
      ShareGroupDescription group = admin.describeShareGroups(List.of(name)).all().get().get(name);
      return group.members().size() == count
          && group.members().stream().noneMatch(each -> each.assignment().topicPartitions().isEmpty());
    } catch (ExecutionException e) {
      if (e.getCause() instanceof GroupIdNotFoundException) {
        return false;
      }
      throw e;
    }
  }

  private static Worker worker(KafkaShareConsumer<byte[], byte[]> consumer) {
    return new Worker() {
      @Override
      public int work() {
        return consumer.poll(Duration.ofMillis(100)).count();
      }

      @Override
      public void close() {
        consumer.close();
      }
    };
  }

  @Override
  void fill(int records) throws Exception {
    byte[] value = new byte[RECORD_BYTES];
    List<Future<RecordMetadata>> sent = new ArrayList<>(records);
    for (int i = 0; i < records; i++) {
      sent.add(producer.send(new ProducerRecord<>(name, i % PARTITIONS, null, value)));
    }
    for (Future<RecordMetadata> each : sent) {
      each.get();
    }
  }

  @Override
  void close() throws Exception {
    super.close();
    producer.close();
  }
}
