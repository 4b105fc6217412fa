package io.millrace.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.Problem.Kind;
import io.millrace.endpoint.Listener;
import io.millrace.model.ErrorCode;
import io.millrace.model.config.Setting;
import io.millrace.model.config.TopicSettings;
import io.millrace.pairs.Way.Can;
import io.millrace.testing.Http;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** The link by which a second cluster copies the topic of a {@link Trial}, under the same name. */
final class Link {
  private final Trial trial;
  private final Cluster target;
  private final Login user;
  private final String path;

  /** Creates the link, and the trial's users at its target; waits until nothing is missing. */
  Link(Trial trial, Cluster target) throws Exception {
    this.trial = trial;
    this.target = target;
    this.user = trial.newUser("link");
    this.path = "/v1/links/" + trial.topic();
    for (Client client : List.of(trial.writer(), trial.reader(), trial.bystander())) {
      target.newUser(client.login.user(), 1);
    }
    if (trial.has(Row.ACLS)) {
      trial.allow(user, ResourceType.TOPIC, AclOperation.READ, AclOperation.DESCRIBE_CONFIGS);
      trial.allow(user, ResourceType.GROUP, AclOperation.DESCRIBE);
    }
    JsonObject settings =
        settings(user, target)
            .put("topics", trial.topic())
            .put("groups", trial.topic() + "-.*")
            .put("schemas", "false")
            .put("replication.factor", trial.has(Row.REPLICAS) ? "3" : "1");
    JsonObject overrides = new JsonObject();
    for (Setting<?> own :
        List.of(
            TopicSettings.MIN_INSYNC_REPLICAS,
            TopicSettings.REMOTE_STORAGE_ENABLE,
            TopicSettings.LOCAL_RETENTION_BYTES)) {
      trial.given(own).ifPresent(value -> overrides.put(own.name(), value));
    }
    if (new Tiers(trial).isBackupOnly()) {
      overrides.put(TopicSettings.REMOTE_BACKUP_ONLY.name(), "true");
    }
    http().call("PUT", path, JsonObject.of("settings", settings, "overrides", overrides));
    awaitCopied();
  }

  /** Only one link can copy the schemas, so all cases share it. */
  static void copySchemas(Cluster source, Cluster target) throws IOException {
    JsonObject settings =
        settings(source.admin(1), target).put("topics", "none").put("groups", "none");
    target.admin(1).http().call("PUT", "/v1/links/schemas", JsonObject.of("settings", settings));
  }

  private static JsonObject settings(Login user, Cluster target) throws IOException {
    Map<String, String> client = user.settings(Listener.KAFKA);
    String file = user.user() + "-at-source.properties";
    Files.write(
        target.folder().resolve(file),
        client.keySet().stream().map(name -> name + "=" + client.get(name)).toList());
    return JsonObject.of("bootstrap.servers", user.address(Listener.KAFKA))
        .put("client.config", file)
        .put("insecure.allow", "true")
        .put("sync.interval.ms", "500")
        .put("promotion.quiet.ms", "0");
  }

  /** Its user at the source. */
  Login user() {
    return user;
  }

  Cluster target() {
    return target;
  }

  private Http http() {
    return target.admin(1).http();
  }

  /** Waits until the link reports that it has all that the model has. */
  void awaitCopied() {
    Trial.eventually(
        () -> {
          JsonObject link = http().get(path);
          assertEnds(link, "copying");
          assertThat(Http.number(link, "lag")).as("the lag of %s", link).isZero();
          assertThat(link.getString("cause")).isEmpty();
        });
  }

  private void assertEnds(JsonObject link, String state) {
    List<JsonObject> mirrors = Http.objects(link, "mirrors");
    assertThat(mirrors).as("%s", link).map(each -> each.getString("state")).containsExactly(state);
    for (Model model : trial.models()) {
      JsonObject partition = Http.objects(mirrors.get(0), "partitions").get(model.partition());
      assertThat(Stream.of("endOffset", "sourceEndOffset"))
          .as("the ends in %s", link)
          .map(name -> Http.number(partition, name))
          .containsOnly(model.end());
    }
  }

  /** Lets the source be written to while the link is paused, which {@code why} must tell. */
  void interrupt() throws Exception {
    http().post(path + "/pause", "{}");
    Trial.eventually(
        () -> {
          JsonObject answer = http().why("topic " + trial.topic());
          Findings.assertIs(answer, Kind.MIRROR_BEHIND);
          assertThat(answer.getString("cause")).contains("paused");
        });
    trial.writeSome(trial.someModel());
    http().post(path + "/resume", "{}");
    awaitCopied();
  }

  /** Requires that the mirror refuses the writer, also within a transaction. */
  void checkReadOnly() throws Exception {
    trial.refuse(trial.messages().filler(1), ErrorCode.POLICY_VIOLATION);
    if (trial.drawn().writer().can(Can.COMMIT)) {
      try (Client writer = trial.drawn().writer().open(trial, trial.writer().login)) {
        Trial.assertRefused(
            () -> writer.commit(0, trial.messages().some()), ErrorCode.POLICY_VIOLATION);
      }
    }
  }

  /**
   * Promotes the mirror or fails it over, and deletes the link.
   *
   * @param ofSource the client whose transaction is open at the source, if one is
   */
  void end(KafkaClient ofSource) throws Exception {
    boolean failsOver = trial.oneOf(true, false, false);
    // The members of these two groups have read on in the mirror.
    String group = "group:" + trial.topic() + "-copied-";
    JsonObject terms = JsonObject.of("accept", List.of(group + "slow", group + "done"));
    if (!failsOver && trial.has(Row.TRANSACTIONS)) {
      http().post(path + "/promote", terms);
      Trial.eventually(
          () -> assertThat(http().get(path).getString("waitsFor")).contains("transaction is open"));
      ofSource.abort();
      trial.models().forEach(Model::abortOpen);
    } else if (failsOver) {
      http().post(path + "/failover", "{}");
    } else {
      http().post(path + "/promote", terms);
    }
    Trial.eventually(() -> assertEnds(http().get(path), failsOver ? "failed over" : "promoted"));
    trial.models().forEach(Model::abortOpen);
    http().text("DELETE", path);
  }
}
