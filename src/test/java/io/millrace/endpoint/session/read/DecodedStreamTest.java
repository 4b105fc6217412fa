package io.millrace.endpoint.session.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.CrowdLimits;
import io.millrace.endpoint.session.ReaderVersions;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Principal;
import io.millrace.model.image.TopicImage;
import io.millrace.model.schema.SchemaContent;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.DecodeStream;
import io.millrace.protocol.stream.message.Unsubscribe;
import io.millrace.protocol.stream.message.UseSchemaVersion;
import io.millrace.schema.SchemaImage;
import io.millrace.schema.SchemaKey;
import io.millrace.schema.SchemaRecord;
import io.millrace.schema.SchemaVersion;
import io.millrace.testing.TestAccess;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Streams that show records as JSON by their schema. */
final class DecodedStreamTest {
  private static final String HELLO =
      "{\"type\":\"hello\",\"minVersion\":1,\"maxVersion\":1,\"clientId\":\"\","
          + "\"features\":[\"decodeSchema\"]}";
  private static final String SUBSCRIBE =
      "{\"type\":\"subscribe\",\"streamId\":%s,\"topics\":[\"t\"],\"start\":\"%s\","
          + "\"creditRecords\":100,\"creditBytes\":100000}";

  /** Avro's int 1 with the schema of this id before it. */
  private static String one(int schemaId) {
    return "\0\0\0\0" + (char) schemaId + (char) 2;
  }

  private static SchemaImage image() {
    SchemaImage image = SchemaImage.EMPTY;
    for (int id = 1; id <= 2; id++) {
      SchemaContent content =
          new SchemaContent("AVRO", id == 1 ? "\"int\"" : "\"long\"", List.of(), "", "");
      image =
          image.with(
              new SchemaRecord(
                  new SchemaKey(SchemaKey.Kind.SCHEMA, "t-value", id),
                  new SchemaVersion("t-value", id, id, content)));
    }
    return image;
  }

  @Test
  void shouldMissNoRecordThatIsWrittenWhileTheLatestVersionIsLookedUp() {
    try (SessionFixture fixture = SessionFixture.greeted(WireFormat.JSON)) {
      // given
      TopicImage topic = fixture.broker.topic("t", 1);
      CompletableFuture<Long> registryEnd = new CompletableFuture<>();
      fixture.schemas.askWith(() -> registryEnd);
      fixture.send(new UseSchemaVersion(1, null, ReaderVersions.LATEST));
      fixture.sendText(SUBSCRIBE.formatted(1, "latest"));
      fixture.tasks.runAll();

      // when
      fixture.broker.append(topic, 0, "early");
      fixture.schemas.set(image(), 2);
      registryEnd.complete(2L);
      fixture.tasks.runAll();

      // then
      assertThat(String.join("", fixture.transport.takeText()))
          .containsSubsequence("\"version\":2", "subscribed", "early");
    }
  }

  @Test
  void shouldShareFramesAmongTheReadersOfOneVersion() {
    try (SessionFixture fixture = new SessionFixture(WireFormat.JSON)) {
      // given
      TopicImage topic = fixture.broker.topic("t", 1);
      fixture.schemas.set(image(), 2);
      fixture.sendText(HELLO);
      for (int id = 1; id <= 6; id++) {
        fixture.send(new UseSchemaVersion(id, null, id <= 3 ? 1 : 2));
        fixture.sendText(SUBSCRIBE.formatted(id, "latest"));
      }
      fixture.transport.takeText();

      // when
      fixture.broker.append(topic, 0, one(1));
      fixture.parses.remove().run();
      fixture.parses.remove().run();

      // then
      assertThat(fixture.transport.takeText())
          .hasSize(6)
          .allMatch(
              text ->
                  text.contains(
                      text.matches(".*\"streamId\":[123].*")
                          ? "\"valueJson\":1,"
                          : "\"valueJson\":\"1\""));
      assertThat(fixture.transport.sharedBodies).hasSize(2);
    }
  }

  @Test
  void shouldDecodeOnlyTheStreamThatAsksForIt() {
    try (SessionFixture fixture = SessionFixture.greeted(WireFormat.JSON)) {
      // given
      TopicImage topic = fixture.broker.topic("t", 1);
      fixture.schemas.set(image(), 2);
      for (int id = 1; id <= 2; id++) {
        fixture.send(new DecodeStream(id));
        fixture.sendText(SUBSCRIBE.formatted(id, "latest"));
      }
      fixture.send(new Unsubscribe(2));
      fixture.sendText(SUBSCRIBE.formatted(2, "latest"));
      fixture.transport.takeText();

      // when
      fixture.send(new DecodeStream(2));
      List<String> tooLate = fixture.transport.takeText();
      fixture.broker.append(topic, 0, one(1));
      fixture.parses.remove().run();

      // then
      assertThat(tooLate).singleElement().asString().contains("not open yet");
      assertThat(fixture.transport.takeText())
          .hasSize(2)
          .allMatch(text -> text.contains("valueJson") == text.contains("\"streamId\":1"));
    }
  }

  @Test
  void shouldDecodeOnceForAllWhoFollowAfterAWorkerHasParsedTheSchema() {
    try (SessionFixture fixture = new SessionFixture(WireFormat.JSON)) {
      // given
      TopicImage topic = fixture.broker.topic("t", 1);
      fixture.schemas.set(image(), 2);
      fixture.sendText(HELLO);
      for (int id = 1; id <= 3; id++) {
        fixture.sendText(SUBSCRIBE.formatted(id, "latest"));
      }
      fixture.transport.takeText();

      // when
      fixture.broker.append(topic, 0, one(1));
      fixture.broker.append(topic, 0, "next");
      List<String> early = fixture.transport.takeText();
      fixture.parses.remove().run();

      // then
      assertThat(early).isEmpty();
      assertThat(fixture.parses).isEmpty();
      assertThat(fixture.transport.takeText())
          .hasSize(3)
          .allMatch(
              text ->
                  text.matches(
                      ".*\"valueJson\":1,\"storedBytes\":6,\"schemaId\":1.*\"value\":\"next\".*"));
      assertThat(fixture.transport.sharedBodies).hasSize(1);
    }
  }

  @Test
  void shouldRepeatATurnAfterAWorkerHasParsedTheSchema() {
    try (SessionFixture fixture = new SessionFixture(WireFormat.JSON)) {
      // given
      TopicImage topic = fixture.broker.topic("t", 1);
      fixture.schemas.set(image(), 2);
      fixture.sendText(HELLO);
      fixture.sendText(SUBSCRIBE.formatted(1, "latest"));
      fixture.transport.takeText();
      for (int i = 0; i < CrowdLimits.DEFAULT.readersPerStep(); i++) {
        SessionFixture.Client other = fixture.another();
        other.send(SessionFixture.subscribe(1, "t", "latest"));
        other.send(new Credit(1, 100L, 100_000L));
      }
      fixture.broker.append(topic, 0, one(1));
      fixture.tasks.runAll();
      fixture.broker.append(topic, 0, "next");

      // when
      fixture.parses.remove().run();
      fixture.tasks.runAll();

      // then
      assertThat(fixture.transport.takeText())
          .hasSize(1)
          .allMatch(text -> text.matches(".*\"valueJson\":1,.*\"value\":\"next\".*"));
    }
  }

  @Test
  void shouldReadOnWhereASchemaWasNotParsedYet() {
    try (SessionFixture fixture = new SessionFixture(WireFormat.JSON)) {
      // given
      TopicImage topic = fixture.broker.topic("t", 1);
      fixture.schemas.set(image(), 2);
      fixture.broker.append(topic, 0, "first", one(1), one(2), one(1));
      fixture.sendText(HELLO);

      // when
      fixture.sendText(SUBSCRIBE.formatted(1, "earliest"));
      fixture.parses.remove().run();
      fixture.parses.remove().run();

      // then
      assertThat(String.join("", fixture.transport.takeText()))
          .containsSubsequence(
              "\"value\":\"first\"", "\"valueJson\":1", "\"valueJson\":\"1\"", "\"valueJson\":1,")
          .containsOnlyOnce("\"value\":\"first\"");
    }
  }

  @Test
  void shouldNotShareRecordsWithAFollowerWhoMayNotSeeTheirSchema() {
    try (SessionFixture fixture = new SessionFixture(WireFormat.JSON, "security.mode", "enforce")) {
      // given
      TopicImage topic = fixture.broker.topic("mine", 1);
      fixture.schemas.set(image(), 2);
      fixture.broker.changeAccess(
          access ->
              access.withAcls(
                  List.of(TestAccess.mayRead("*", "mine"), TestAccess.mayRead("ann", "t"))));
      SessionFixture.Client stranger = fixture.another();
      fixture.session.onLoggedIn(Identity.of(new Principal("ann")));
      for (StreamSession session : List.of(fixture.session, stranger.session)) {
        session.toOpen("", List.of("decodeSchema"));
        session.onFrame(
            Unpooled.copiedBuffer(
                SUBSCRIBE.replace("[\"t\"]", "[\"mine\"]").formatted(1, "latest"),
                StandardCharsets.UTF_8));
      }

      // when
      fixture.broker.append(topic, 0, one(1));
      fixture.parses.remove().run();

      // then
      assertThat(String.join("", fixture.transport.takeText())).contains("\"valueJson\":1");
      assertThat(String.join("", stranger.transport.takeText()))
          .contains("no schema has the id 1")
          .doesNotContain("valueJson");
      stranger.session.onClosed();
    }
  }
}
