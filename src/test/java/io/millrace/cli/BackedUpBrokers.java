package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.NioDisk;
import io.millrace.testing.Await;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Catalog;
import io.millrace.tier.backup.Catalogs;
import io.millrace.tier.directory.DirectoryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.StringSerializer;

/** Brokers that upload to a directory ten times a second. */
final class BackedUpBrokers {
  private BackedUpBrokers() {}

  static CommandBroker broker(Path data, Path bucket, String... more) {
    Stream<String> usual =
        Stream.of(
            "remote.storage.url",
            bucket.toString(),
            "remote.upload.interval.ms",
            "100",
            "kafka.port",
            "0",
            "offsets.topic.num.partitions",
            "1",
            "transaction.state.log.num.partitions",
            "1",
            "share.coordinator.state.topic.num.partitions",
            "1");
    return new CommandBroker(data, Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
  }

  /** Waits for a backup that begins after this call, and for which no upload is late. */
  static void awaitBackup(Path bucket) throws IOException {
    long nowMs = System.currentTimeMillis();
    ObjectStore store = DirectoryStore.open(new NioDisk(), bucket, 1000, nowMs);
    Await.until(
        () -> {
          List<Catalog.Id> ids = Catalogs.list(store);
          Await.require(
              ids.size() > 1
                  && ids.get(1).timeMs() > nowMs
                  && Catalogs.read(store, ids.get(0)).late().isEmpty(),
              "no new backup among " + ids);
          return ids;
        });
  }

  /** Reads a partition, whose leader may still be downloading. */
  static void awaitValues(CommandBroker broker, String topic, String expected) {
    Await.until(
        () -> {
          CommandResult read = broker.talk("consume", topic, "--format", "raw");
          Await.require(read.out().equals(expected), read.out() + read.err());
          return read;
        });
  }

  /** Sends one record once, and expects an error after which clients try again. */
  static void assertWriteRefused(CommandBroker broker, String topic, String reason) {
    Map<String, Object> settings = Map.of("bootstrap.servers", broker.kafka(), "retries", 0);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>(topic, 0, "k", "refused")).get())
          .hasCauseInstanceOf(RetriableException.class)
          .hasMessageContaining(reason);
    }
  }
}
