package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.KafkaBroker.await;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * The facts that the user of the released samples sees after logging in with the stored password:
 * the records of committed transactions, users, ACLs, quotas and a group's setting.
 */
final class UserFacts {
  private static final Map<String, Object> USER =
      Map.of(
          "isolation.level", "read_committed",
          "fetch.max.wait.ms", 20,
          "security.protocol", "SASL_PLAINTEXT",
          "sasl.mechanism", "SCRAM-SHA-512",
          "sasl.jaas.config",
              "org.apache.kafka.common.security.scram.ScramLoginModule required"
                  + " username=\"ann\" password=\"sample-password\";");
  private static final List<TopicPartition> TRANSACTIONAL =
      List.of(new TopicPartition("bills", 0), new TopicPartition("bills", 1));

  private final SortedSet<String> facts = new TreeSet<>();

  private UserFacts() {}

  static SortedSet<String> seenBy(Properties client) {
    Map<String, Object> settings = new HashMap<>(USER);
    client.forEach((name, value) -> settings.put((String) name, value));
    UserFacts seen = new UserFacts();
    try (Admin admin = Admin.create(settings);
        KafkaConsumer<String, String> consumer =
            new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      seen.readCommitted(consumer);
      seen.readAccess(admin);
    }
    return seen.facts;
  }

  private void readCommitted(KafkaConsumer<String, String> consumer) {
    consumer.assign(TRANSACTIONAL);
    consumer.seekToBeginning(TRANSACTIONAL);
    Map<TopicPartition, Long> ends = consumer.endOffsets(TRANSACTIONAL);
    KafkaCluster.until(
        "the committed records are read",
        () -> {
          for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
            facts.add(
                "committed-record %s-%d %08d"
                    .formatted(record.topic(), record.partition(), record.offset()));
          }
          return TRANSACTIONAL.stream().allMatch(each -> consumer.position(each) >= ends.get(each));
        });
  }

  private void readAccess(Admin admin) {
    for (UserScramCredentialsDescription user :
        await(admin.describeUserScramCredentials().all()).values()) {
      for (ScramCredentialInfo info : user.credentialInfos()) {
        facts.add("user %s %s %d".formatted(user.name(), info.mechanism(), info.iterations()));
      }
    }
    await(admin.describeAcls(AclBindingFilter.ANY).values())
        .forEach(acl -> facts.add("acl " + acl));
    await(admin.describeClientQuotas(ClientQuotaFilter.all()).entities())
        .forEach(
            (entity, quotas) ->
                facts.add(
                    "quota " + new TreeMap<>(entity.entries()) + " " + new TreeMap<>(quotas)));
    ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "g-consumer");
    facts.add(
        "group-config "
            + await(admin.describeConfigs(List.of(group)).all())
                .get(group)
                .get("consumer.session.timeout.ms")
                .value());
  }
}
