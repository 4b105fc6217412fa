package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.schema.format.SchemaPrefix;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PrefetchedSchemasTest {
  private static final byte[] OF_SECOND = {0, 0, 0, 0, 2, 14};

  private final FakeRegistry registry = new FakeRegistry("'int'");
  private final ArrayDeque<Runnable> fetches = new ArrayDeque<>();
  private long nowNanos;
  private final PrefetchedSchemas schemas =
      new PrefetchedSchemas(new RegistrySchemas(registry), fetches::add, () -> nowNanos);
  private final Serde<Long> serde =
      new Subjects(schemas, false).serde(Serde.json(Long.class), null);

  private Future<?> prefetch() {
    Future<?> fetched =
        schemas.fetch(
            "t-value", SchemaPrefix.of(false, List.of(), ByteBuffer.wrap(OF_SECOND)).orElseThrow());
    runFetches();
    return fetched;
  }

  private void runFetches() {
    while (!fetches.isEmpty()) {
      fetches.remove().run();
    }
  }

  private Long read() throws IOException {
    return serde.deserialize("t", List.of(), OF_SECOND);
  }

  @Test
  void shouldNeverAskOnTheThreadOfASerde() throws IOException {
    // given
    registry.add("'long'");
    assertThatThrownBy(this::read).matches(failure -> ((StreamException) failure).retriable());
    assertThat(registry.requests).isZero();

    // when
    runFetches();
    registry.requests = 0;

    // then
    assertThat(read()).isEqualTo(7);
    assertThat(serde.serialize("t", 7L)).isEqualTo(OF_SECOND);
    assertThat(registry.requests).isZero();
  }

  @Test
  void shouldWriteTheFirstValueThatNeedsALaterVersion() throws IOException {
    // given
    schemas.fetchVersions("t-value");
    runFetches();
    registry.isDown = true;
    schemas.refresh();
    runFetches();
    assertThat(serde.serialize("t", 7L)).containsExactly(0, 0, 0, 0, 1, 14);
    registry.isDown = false;

    // when
    registry.add("'long'");
    schemas.refresh();
    schemas.refresh();
    assertThat(fetches).hasSize(1);
    runFetches();

    // then
    assertThat(serde.serialize("t", Long.MAX_VALUE)).startsWith(0, 0, 0, 0, 2);
  }

  @Test
  void shouldNotTakeAnOutageForAnAnswer() throws IOException {
    // given
    registry.add("'long'");
    registry.isDown = true;
    assertThat(prefetch().failed()).isTrue();

    // when
    registry.isDown = false;

    // then
    assertThat(prefetch().succeeded()).isTrue();
    assertThat(read()).isEqualTo(7);
  }

  @Test
  void shouldLetAnUnknownIdPassAndAskForItAgainBeforeALaterRecord() throws IOException {
    // given
    assertThat(prefetch().succeeded()).isTrue();
    assertThatThrownBy(this::read).hasFieldOrPropertyWithValue("code", ErrorCode.NOT_FOUND);
    assertThat(prefetch().succeeded()).isTrue();
    assertThat(registry.requests).isOne();

    // when
    registry.add("'long'");
    nowNanos += TimeUnit.SECONDS.toNanos(1);
    prefetch();

    // then
    assertThat(read()).isEqualTo(7);
  }

  private void prefetchUnknown(int firstId, int count) {
    ByteBuffer none = ByteBuffer.allocate(0);
    IntStream.range(firstId, firstId + count)
        .forEach(id -> schemas.fetch("t-value", new SchemaPrefix(id, null, none, none)));
    runFetches();
  }

  @Test
  void shouldStopAskingAboutBinaryValuesUntilASerdeReadsTheirTopic() throws IOException {
    // given
    prefetchUnknown(100, 400);
    prefetchUnknown(500, 400);
    assertThat(registry.requests).isEqualTo(8);

    // when
    assertThatThrownBy(() -> serde.deserialize("t", List.of(), new byte[] {0, 0, 0, 0, 99}))
        .matches(failure -> ((StreamException) failure).retriable());
    prefetchUnknown(900, 20);
    registry.add("'long'");
    prefetch();

    // then
    assertThat(read()).isEqualTo(7);
  }

  @Test
  void shouldFetchForATopicThatWasNeverNamedDespiteSomeUnknownIds() throws IOException {
    // given
    registry.add("'long'");
    prefetchUnknown(100, 7);

    // when
    prefetch();

    // then
    assertThat(read()).isEqualTo(7);
  }
}
