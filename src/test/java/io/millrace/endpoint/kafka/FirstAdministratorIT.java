package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.LogLines;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.MetadataRequestData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new broker whose clients must log in. */
class FirstAdministratorIT {
  private static final String[] ENFORCE = {"security.mode", "enforce"};

  @TempDir Path data;

  private Path file() {
    return data.resolve("admin.properties");
  }

  private static Admin client(KafkaBroker broker, String commandConfig) throws IOException {
    Properties properties = broker.client();
    properties.load(new StringReader(commandConfig));
    return Admin.create(properties);
  }

  private static String clusterId(Admin admin) {
    return KafkaBroker.await(admin.describeCluster().clusterId());
  }

  @Test
  void shouldMakeAnAdministratorOnce() throws Exception {
    // given
    try (KafkaBroker broker = new KafkaBroker(data, ENFORCE)) {
      String first = Files.readString(file());

      // when
      broker.restart();

      // then
      assertThat(Files.readString(file())).isEqualTo(first);
      assertThat(Files.getPosixFilePermissions(file()))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
      try (Admin admin = client(broker, first)) {
        assertThat(clusterId(admin)).isNotEmpty();
      }
    }
  }

  @Test
  void shouldGiveTheAdministratorANewPassword() throws Exception {
    // given
    KafkaBroker broker = new KafkaBroker(data, ENFORCE);
    String lost = Files.readString(file());
    broker.close();

    // when
    broker.reopen("security.admin.reset", "true");

    // then
    try (broker;
        Admin old = client(broker, lost);
        Admin admin = client(broker, Files.readString(file()))) {
      assertThat(clusterId(admin)).isNotEmpty();
      assertThatThrownBy(() -> clusterId(old))
          .hasStackTraceContaining("SaslAuthenticationException");
    }
  }

  @Test
  void shouldReadNothingElseBeforeTheLogIn() throws Exception {
    // given
    try (KafkaBroker broker = new KafkaBroker(data, ENFORCE);
        RawKafkaClient stranger = new RawKafkaClient("127.0.0.1", broker.port());
        RawKafkaClient large = new RawKafkaClient("127.0.0.1", broker.port())) {
      // when
      stranger.send(ApiMessageType.METADATA, 12, 1, new MetadataRequestData());
      large.sendRaw(new byte[] {0, 1, 0, 1});

      // then
      assertThat(stranger.isClosedByPeer()).isTrue();
      assertThat(large.isClosedByPeer()).isTrue();
    }
  }

  @Test
  void shouldSayHowToGetAnAdministratorIfAnOrdinaryUserHasItsName() throws Exception {
    // given
    KafkaBroker broker = new KafkaBroker(data);
    try (Admin open = Admin.create(broker.client())) {
      ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096);
      KafkaBroker.await(
          open.alterUserScramCredentials(
                  List.of(new UserScramCredentialUpsertion("admin", scram, "secret")))
              .all());
    }
    broker.close();

    try (broker;
        LogLines lines = new LogLines(Class.forName("io.millrace.server.AccessStep"))) {
      // when
      broker.reopen(ENFORCE);

      // then
      assertThat(lines.all()).singleElement().asString().contains("security.admin.reset=true");
      assertThat(file()).doesNotExist();
    }
  }
}
