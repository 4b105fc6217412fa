package io.millrace.tier;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * The port to an object store. Names are relative to the configured prefix: ASCII segments between
 * slashes, none of which begins with a dot.
 *
 * <p>Assumes: an object is seen whole or not at all, is durable when its put returns, and is then
 * seen by every read and list. A call that throws may have taken effect. Calls and streams throw an
 * IOException whose message is one sentence with the cause; a reply that is cut short is such an
 * exception, never the end of a stream.
 *
 * <p>Threading: thread-safe; every call blocks, and none interrupts its thread.
 */
public interface ObjectStore extends AutoCloseable {
  /** Creates or replaces an object. */
  void put(String name, Content content) throws IOException;

  /**
   * Creates an object unless it exists; of several callers at once, at most one gets true.
   *
   * @return false if it exists, also through an earlier attempt whose reply was lost
   */
  boolean putIfAbsent(String name, Content content) throws IOException;

  /**
   * A part of an object, which is shorter or empty if the object ends before it does.
   *
   * @param length 1 or more
   * @throws MissingObjectException if there is no such object
   */
  InputStream range(String name, long position, long length) throws IOException;

  /**
   * A whole object.
   *
   * @throws MissingObjectException if there is no such object
   */
  InputStream get(String name) throws IOException;

  /** The first names that begin with the prefix and follow {@code after}; both may be empty. */
  Page list(String prefix, String after) throws IOException;

  /** Lists all names that begin with the prefix, in order; the visitor may delete those it saw. */
  default void forEach(String prefix, Visitor<String> visitor) throws IOException {
    forEachEntry(prefix, entry -> visitor.visit(entry.name()));
  }

  /** As {@link #forEach}, with all that the listing tells. */
  default void forEachEntry(String prefix, Visitor<Entry> visitor) throws IOException {
    String after = "";
    for (boolean hasMore = true; hasMore; ) {
      Page page = list(prefix, after);
      for (Entry entry : page.entries()) {
        visitor.visit(entry);
        after = entry.name();
      }
      hasMore = page.hasMore();
    }
  }

  /** Deletes any number of objects; missing ones are ignored. */
  void delete(List<String> names) throws IOException;

  /** Releases the connections, if there are any. */
  @Override
  default void close() {}

  /**
   * A part of a listing.
   *
   * @param entries ascending within a folder, and those of a folder together; stores differ in the
   *     order of folders. Not empty if there are more
   */
  record Page(List<Entry> entries, boolean hasMore) {
    public List<String> names() {
      return entries.stream().map(Entry::name).toList();
    }
  }

  /**
   * An object in a listing.
   *
   * @param sizeBytes -1 if the store does not tell
   * @param isArchived whether its storage class allows no reads
   */
  record Entry(String name, long sizeBytes, boolean isArchived) {}

  /** The receiver of a listing. */
  @FunctionalInterface
  interface Visitor<T> {
    void visit(T listed) throws IOException;
  }

  /** The bytes of an object. */
  interface Content {
    long sizeBytes();

    /** Opens them at their start, possibly several times; the store closes the stream. */
    InputStream open() throws IOException;

    static Content of(byte[] bytes) {
      return new Content() {
        @Override
        public long sizeBytes() {
          return bytes.length;
        }

        @Override
        public InputStream open() {
          return new ByteArrayInputStream(bytes);
        }
      };
    }
  }
}
