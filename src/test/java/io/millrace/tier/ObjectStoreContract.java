package io.millrace.tier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.tier.ObjectStore.Content;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The promises of {@link ObjectStore}, which each implementation keeps. */
public abstract class ObjectStoreContract {
  protected static final int PAGE_SIZE = 3;

  protected ObjectStore store;

  /** An empty store, whose pages have {@link #PAGE_SIZE} names. */
  protected abstract ObjectStore newStore() throws Exception;

  @BeforeEach
  void open() throws Exception {
    store = newStore();
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void shouldReturnWhatWasPutLast() throws IOException {
    // given
    byte[] large = new byte[700_001];
    new Random(1).nextBytes(large);
    store.put("a/b/large", text("first"));

    // when
    store.put("a/b/large", Content.of(large));
    store.put("empty", text(""));

    // then
    try (InputStream in = store.get("a/b/large")) {
      assertThat(in.readAllBytes()).isEqualTo(large);
    }
    assertThat(read(store.get("empty"))).isEmpty();
  }

  @Test
  void shouldReturnRangesAsFarAsTheObjectGoes() throws IOException {
    // given
    store.put("digits", text("0123456789"));

    // when // then
    assertThat(read(store.range("digits", 0, 1))).isEqualTo("0");
    assertThat(read(store.range("digits", 3, 4))).isEqualTo("3456");
    assertThat(read(store.range("digits", 0, 10))).isEqualTo("0123456789");
    assertThat(read(store.range("digits", 7, 9))).isEqualTo("789");
    assertThat(read(store.range("digits", 10, 5))).isEmpty();
    assertThat(read(store.range("digits", 20, 5))).isEmpty();
  }

  @Test
  void shouldNameAMissingObject() {
    assertThatThrownBy(() -> store.get("a/none"))
        .isInstanceOf(MissingObjectException.class)
        .hasMessage("the object a/none is missing from the store");
    assertThatThrownBy(() -> store.range("none", 1, 2)).isInstanceOf(MissingObjectException.class);
  }

  @Test
  void shouldKeepTheFirstOfTwoConditionalPuts() throws IOException {
    // when
    boolean first = store.putIfAbsent("owners/1", text("first"));
    boolean second = store.putIfAbsent("owners/1", text("second"));

    // then
    assertThat(first).isTrue();
    assertThat(second).isFalse();
    assertThat(read(store.get("owners/1"))).isEqualTo("first");
  }

  @Test
  void shouldKeepNothingOfContentThatEndsEarly() throws IOException {
    // given
    Content cut =
        new Content() {
          @Override
          public long sizeBytes() {
            return 10;
          }

          @Override
          public InputStream open() {
            return new ByteArrayInputStream(new byte[4]);
          }
        };

    // when // then
    assertThatThrownBy(() -> store.put("cut", cut))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("ended after 4 of 10 bytes");
    assertThat(names("")).isEmpty();
  }

  @Test
  void shouldListEachNameOnceInPages() throws IOException {
    // given
    List<String> below = List.of("p/1-a-1/0.x", "p/1-a-1/1.x", "p/1-a-10/0.x", "p/2", "p/3/0.x");
    for (String name : below) {
      store.put(name, text(name));
    }
    store.put("o/1", text(""));
    store.put("q", text(""));

    // when // then
    assertThat(store.list("p/", ""))
        .isEqualTo(
            new ObjectStore.Page(
                below.stream()
                    .limit(3)
                    .map(name -> new ObjectStore.Entry(name, name.length(), false))
                    .toList(),
                true));
    assertThat(names("p/")).isEqualTo(below);
    assertThat(names("p/1-a-1/")).isEqualTo(below.subList(0, 2));
    assertThat(names("p/1-a-1")).isEqualTo(below.subList(0, 3));
    assertThat(names("")).hasSize(7).isSorted();
    assertThat(names("none/")).isEmpty();
  }

  @Test
  void shouldListFoldersWhoseNamesBeginAlike() throws IOException {
    // given
    List<String> sorted = List.of("a-1-0/x", "a-1.b-0/x", "a-1/x", "a-1/y", "a-10/x");
    for (String name : sorted) {
      store.put(name, text(""));
    }

    // when // then
    assertThat(names(""))
        .containsExactlyInAnyOrderElementsOf(sorted)
        .containsSequence("a-1/x", "a-1/y");
  }

  @Test
  void shouldDeleteTheNamedObjectsAndIgnoreMissingOnes() throws IOException {
    // given
    List<String> gone = List.of("p/a/1", "p/a/2", "p/b/1", "top");
    for (String name : gone) {
      store.put(name, text(name));
    }
    store.put("p/b/2", text("kept"));

    // when
    store.delete(gone);
    store.delete(List.of("p/a/1", "p/none/1"));
    store.delete(List.of());

    // then
    assertThat(names("")).containsExactly("p/b/2");
  }

  protected static Content text(String text) {
    return Content.of(text.getBytes(UTF_8));
  }

  protected static String read(InputStream stream) throws IOException {
    try (stream) {
      return new String(stream.readAllBytes(), UTF_8);
    }
  }

  protected List<String> names(String prefix) throws IOException {
    List<String> names = new ArrayList<>();
    store.forEach(prefix, names::add);
    return names;
  }
}
