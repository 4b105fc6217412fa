package io.millrace.endpoint.kafka;

import io.millrace.bus.client.TestClients;
import io.millrace.diagnosis.Readers;
import io.millrace.endpoint.EndpointFixture;
import io.millrace.endpoint.kafka.listener.ApiHandlers;
import io.millrace.endpoint.kafka.listener.KafkaEndpoint;
import io.millrace.group.codec.KafkaGroupRecords;
import io.millrace.model.Metrics;
import io.millrace.model.TopicName;
import io.millrace.model.config.KafkaListeners;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;

/** A Kafka endpoint on a free port, with scripted coordinators. */
final class KafkaFixture extends EndpointFixture {
  final ScriptedShares shares = new ScriptedShares();
  final ScriptedGroups groups = new ScriptedGroups();
  final ScriptedTransactions transactions = new ScriptedTransactions();
  final AtomicBoolean isReady = new AtomicBoolean(true);
  final TopicImage topic;
  final FetchSessionSlots fetchSessions;
  private final KafkaServices services;
  private final KafkaEndpoint endpoint;

  KafkaFixture(String... settings) {
    this(Metrics.NONE, settings);
  }

  KafkaFixture(Metrics metrics, String... settings) {
    super(
        metrics, SettingPairs.over(Map.of("kafka.port", "0", "kafka.host", "127.0.0.1"), settings));
    fetchSessions = new FetchSessionSlots(this.settings);
    services =
        new KafkaServices(
            listener,
            () -> TestClients.of(metadata, partitions, groups, transactions, shares, null, null),
            fetchSessions,
            new NodeShareSessions(1),
            new Readers(),
            KafkaGroupRecords::new,
            Map::of,
            () -> Future.succeededFuture(new KafkaServices.DiskSpace(2, 1)),
            () -> 0,
            isReady::get);
    endpoint = new KafkaEndpoint(services, KafkaListeners.first(services.listener().settings()));
    deploy(endpoint);
    topic = await(metadata.createTopic(new TopicName("t"), 3, Map.of(), false));
  }

  /** The handlers of all supported APIs. */
  Collection<ApiHandler<?>> apis() {
    return new KafkaLoop(
            services,
            KafkaListeners.first(services.listener().settings()),
            Future::succeededFuture,
            ApiHandlers::of)
        .apis()
        .all();
  }

  int port() {
    return endpoint.port();
  }

  RawKafkaClient connect() throws Exception {
    return new RawKafkaClient("127.0.0.1", endpoint.port());
  }

  /** The answer to a request, on a connection of its own. */
  ApiMessage ask(ApiMessageType api, int version, ApiMessage request) throws Exception {
    try (RawKafkaClient client = connect()) {
      client.send(api, version, 5, request);
      return client.receive(api, version, 5);
    }
  }

  @Override
  public void close() {
    await(stop());
    until(() -> fetchSessions.sessions() == 0 && fetchSessions.partitions() == 0);
    super.close();
  }
}
