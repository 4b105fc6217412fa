package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.login.TestIssuer;
import io.millrace.access.login.TestProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Kafka client that logs in again on its connection, with a token of other groups. */
final class KafkaRenewedLoginIT {
  private static final long HOUR_MS = 3_600_000;

  @TempDir Path data;
  private final TestIssuer issuer = new TestIssuer("key");
  private RawKafkaClient client;

  @Test
  void shouldReadNothingMoreInItsFetchSessionWithoutTheGroup() throws Exception {
    try (TestProvider provider = new TestProvider(issuer, false);
        KafkaBroker broker = new KafkaBroker(data, settings(provider));
        RawKafkaClient opened = new RawKafkaClient("127.0.0.1", broker.port())) {
      // given
      client = opened;
      logIn("admins");
      CreateTopicsRequestData create = new CreateTopicsRequestData().setTimeoutMs(20_000);
      create
          .topics()
          .add(
              new CreatableTopic()
                  .setName("t")
                  .setNumPartitions(1)
                  .setReplicationFactor((short) 1));
      ask(ApiMessageType.CREATE_TOPICS, 7, create);
      client.produce(
          1, "t", 0, MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])));
      int session = fetch(0, 0).sessionId();
      logIn("admins");
      FetchResponseData withTheGroup = fetch(session, 1);

      // when
      logIn("guests");

      // then
      assertThat(withTheGroup.responses().get(0).partitions().get(0).highWatermark()).isOne();
      assertThat(fetch(session, 2).errorCode()).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND.code());
      assertThat(fetch(0, 0).responses().get(0).partitions().get(0).errorCode())
          .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }
  }

  private static String[] settings(TestProvider provider) {
    return Stream.concat(
            Stream.of(TestIssuer.settings(provider.url("/jwks"))),
            Stream.of(
                "security.mode",
                "enforce",
                "super.users",
                "Group:admins",
                "sasl.oauthbearer.groups.claim.names",
                "groups"))
        .toArray(String[]::new);
  }

  private void logIn(String group) throws Exception {
    String token = issuer.token("ann", HOUR_MS, "{\"groups\":[\"" + group + "\"]}");
    SaslAuthenticateResponseData answer =
        KafkaLoginIT.logIn(client, "OAUTHBEARER", "n,,\1auth=Bearer " + token + "\1\1");
    assertThat(answer.errorCode()).as(answer.errorMessage()).isZero();
  }

  /** Names the partition only when it begins a session. */
  private FetchResponseData fetch(int session, int epoch) throws IOException {
    FetchRequestData request =
        new FetchRequestData().setSessionId(session).setSessionEpoch(epoch).setMaxBytes(1_000);
    if (epoch == 0) {
      FetchPartition partition = new FetchPartition().setPartitionMaxBytes(1_000);
      request.setTopics(List.of(new FetchTopic().setTopic("t").setPartitions(List.of(partition))));
    }
    return (FetchResponseData) ask(ApiMessageType.FETCH, 12, request);
  }

  private ApiMessage ask(ApiMessageType api, int version, ApiMessage request) throws IOException {
    client.send(api, version, 1, request);
    return client.receive(api, version, 1);
  }
}
