package io.millrace.tier.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.server.Server;
import io.millrace.testing.Await;
import io.millrace.testing.FreePorts;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.SettingPairs;
import io.millrace.tier.MissingObjectException;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.ObjectStoreContract;
import io.millrace.tier.backup.Catalogs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The port's contract, and wrong settings, against a real store. */
final class S3StoreIT extends ObjectStoreContract {
  private static S3Server server;

  @TempDir private Path folder;
  private Map<String, String> settings;

  @BeforeAll
  static void startServer(@TempDir Path data) throws IOException {
    server = S3Server.start(data);
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  @Override
  protected ObjectStore newStore() throws IOException {
    settings = S3Account.settings(server.port(), "site/" + UUID.randomUUID(), folder);
    return S3Store.open(BrokerSettings.of(settings), PAGE_SIZE);
  }

  private void reopenWith(String setting, String value) throws IOException {
    store.close();
    settings.put(setting, value);
    store = S3Store.open(BrokerSettings.of(settings), PAGE_SIZE);
  }

  @Test
  void shouldSeeNothingOfAPrefixThatBeginsAlike() throws IOException {
    // given
    String url = settings.get("remote.storage.url");
    reopenWith("remote.storage.url", url + "2/");
    store.put("a", text(""));

    // when
    reopenWith("remote.storage.url", url);

    // then
    assertThat(names("")).isEmpty();
  }

  @Test
  void shouldNameAWrongBucketAndNotCallItsObjectsMissing() throws IOException {
    // given
    reopenWith("remote.storage.url", "s3://none");

    // when // then
    assertThatThrownBy(() -> store.get("a"))
        .isNotInstanceOf(MissingObjectException.class)
        .hasMessage(
            "cannot read a in s3://none at http://127.0.0.1:%s: the bucket does not exist; create"
                + " it, or correct remote.storage.url (404 NoSuchBucket)",
            server.port());
  }

  @Test
  void shouldNameAWrongAddress() throws IOException {
    // given
    String endpoint = "http://127.0.0.1:" + FreePorts.next();
    reopenWith("remote.storage.s3.endpoint", endpoint);

    // when // then
    assertThatThrownBy(() -> store.list("", ""))
        .hasMessageEndingWith(
            endpoint
                + ": nothing accepts connections there; check remote.storage.s3.endpoint and remote.storage.s3.proxy");
  }

  @Test
  void shouldNameTlsToAStoreWithoutIt() throws IOException {
    // given
    reopenWith("remote.storage.s3.endpoint", "https://127.0.0.1:" + server.port());

    // when // then
    assertThatThrownBy(() -> store.list("", "")).hasMessageContaining(": TLS failed (");
  }

  @Test
  void shouldNameWrongCredentialsAndTakeNewOnesAtOnce() throws IOException {
    // given
    Path file = Path.of(settings.get("remote.storage.s3.credentials.file"));

    // when // then
    S3Account.writeKeys(file, "nobody", S3Account.SECRET);
    assertPutFails("it does not know the access key; check remote.storage.s3.credentials.file");
    S3Account.writeKeys(file, S3Account.KEY, "hunter2");
    assertPutFails("the secret key is wrong; check remote.storage.s3.credentials.file");
    for (String text : List.of("", "hunter2", "[default]\nhunter2", "[default]\nrole_arn=a")) {
      Files.writeString(file, text);
      assertPutFails(file + " (remote.storage.s3.credentials.file) needs the lines [default], ");
    }
    Files.delete(file);
    assertPutFails(file + " (remote.storage.s3.credentials.file) does not exist");
    S3Account.writeKeys(file, S3Account.KEY, S3Account.SECRET);
    assertThat(store.putIfAbsent("a", text("a"))).isTrue();
  }

  @Test
  @LongRun
  void shouldLetABrokerStartWithAWrongKeyTellWhyAndUploadOnceItIsRight() throws Exception {
    // given
    Path file = Path.of(settings.get("remote.storage.s3.credentials.file"));
    S3Account.writeKeys(file, S3Account.KEY, "wrong");
    settings.putAll(
        SettingPairs.ofBroker(
            folder.resolve("data"),
            "remote.upload.interval.ms",
            "100",
            "topic.defaults.remote.storage.enable",
            "true"));
    try (Server broker = Server.open(BrokerSettings.of(settings))) {
      URI base = URI.create("http://127.0.0.1:" + broker.port(Listener.HTTP));
      ask(base, "POST", "/v1/topics/t", "{}");
      ask(base, "POST", "/v1/topics/t/records", "{\"value\":\"a\"}");
      Await.until(
          () ->
              Optional.of(ask(base, "GET", "/v1/problems", ""))
                  .filter(all -> all.contains("the secret key is wrong"))
                  .orElseThrow());

      // when
      S3Account.writeKeys(file, S3Account.KEY, S3Account.SECRET);

      // then
      Await.until(() -> Catalogs.read(store, Catalogs.list(store).get(0)));
      assertThat(names("partitions/")).anyMatch(name -> name.endsWith(".records"));
    }
  }

  private static String ask(URI base, String method, String path, String json) throws Exception {
    HttpResponse<String> answer = Http.at(base.getAuthority()).send(method, path, json);
    assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 201);
    return answer.body();
  }

  private void assertPutFails(String cause) {
    assertThatThrownBy(() -> store.put("a", text("a")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(cause)
        .hasMessageNotContaining("hunter2");
  }
}
