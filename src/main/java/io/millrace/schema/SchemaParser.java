package io.millrace.schema;

import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SchemaSettings;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaReference;
import io.millrace.model.schema.SubjectName;
import io.millrace.schema.SchemaMemory.Kept;
import io.millrace.schema.format.InvalidSchemaException;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.SchemaFormat;
import io.millrace.schema.format.SchemaSource;
import io.millrace.schema.format.ValueTooLargeException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A parser of schemas with all that they refer to, within {@link SchemaMemory}, which also keeps
 * those that are stored. Whatever parses throws {@link SchemaMemoryException} if that is too small.
 *
 * <p>Threading: any thread but an event loop, since parsing takes up to some milliseconds.
 */
public final class SchemaParser {
  private static final int MAX_REFERENCES = 1_000;
  private static final int MAX_DEPTH = 100;

  /** Values up to this size are converted without a reservation: each thread has one at most. */
  private static final int SMALL_VALUE_BYTES = 128 << 10;

  /** As much as a batch may have decompressed. */
  private static final int MAX_VALUE_BYTES = 64 << 20;

  private final SchemaMemory memory;

  private record Key(String context, SchemaContent content) {}

  /** A parser with the default memory. */
  public SchemaParser() {
    this(MemoryPlan.ofProcess(BrokerSettings.of(Map.of())));
  }

  public SchemaParser(MemoryPlan plan) {
    memory = new SchemaMemory(plan);
  }

  /** A conversion of a value to or from JSON, which can be repeated with a higher limit. */
  @FunctionalInterface
  public interface Conversion<T> {
    T within(int maxBytes) throws IOException;
  }

  /** The size of the largest value that a conversion may make. */
  public int maxValueBytes() {
    return (int) Math.min(MAX_VALUE_BYTES, memory.largestBytes() / ParsedSchema.HEAP_PER_BYTE);
  }

  /** Converts a value, on any thread, and reserves more memory for as long as it needs more. */
  public <T> T convert(Conversion<T> conversion) throws IOException {
    int most = maxValueBytes();
    for (int maxBytes = Math.min(most, SMALL_VALUE_BYTES);
        ;
        maxBytes = Math.min(most, 4 * maxBytes)) {
      try {
        return maxBytes <= SMALL_VALUE_BYTES
            ? conversion.within(maxBytes)
            : convertLarge(conversion, maxBytes);
      } catch (ValueTooLargeException e) {
        if (maxBytes == most) {
          throw new IOException(
              e.getMessage() + " (" + SchemaSettings.SCHEMA_MEMORY_BYTES + ")", e);
        }
      }
    }
  }

  private <T> T convertLarge(Conversion<T> conversion, int maxBytes) throws IOException {
    long sizeBytes = (long) maxBytes * ParsedSchema.HEAP_PER_BYTE;
    memory.reserve(sizeBytes, 0);
    try {
      return conversion.within(maxBytes);
    } finally {
      memory.release(sizeBytes);
    }
  }

  /**
   * Parses a schema that the registry has accepted, for a short use.
   *
   * @param context in which it refers to others
   */
  public ParsedSchema parseStored(SchemaImage image, String context, SchemaContent content)
      throws InvalidSchemaException {
    Kept known = memory.find(new Key(context, content));
    if (known != null) {
      return known.schema();
    }
    try (Work work = begin()) {
      return work.parseStored(image, context, content);
    }
  }

  /** Begins the work of one request. */
  public Work begin() {
    return new Work();
  }

  /**
   * The schemas that a request works with, whose memory is reserved until it is closed: the one
   * that it brings, and one stored schema at a time. For one thread.
   */
  public final class Work implements AutoCloseable {
    private long ownBytes;
    private long storedBytes;
    private @Nullable Key storedKey;
    private @Nullable Kept stored;

    private Work() {}

    /**
     * Parses the schema in a request, in place of an earlier attempt.
     *
     * @param image has what it refers to
     * @param context of its subject
     * @param byOlderRules whether to accept all that a registry may have stored
     * @throws InvalidSchemaException if it is not valid or refers to what is not there
     */
    public ParsedSchema parse(
        SchemaImage image, String context, SchemaContent content, boolean byOlderRules)
        throws InvalidSchemaException {
      SchemaFormat format = format(content);
      SchemaSource source = source(image, context, content, byOlderRules);
      long sizeBytes = heapBytes(format, source);
      memory.release(ownBytes);
      ownBytes = 0;
      memory.reserve(sizeBytes, storedBytes);
      ownBytes = sizeBytes;
      return format.parse(source);
    }

    /** Parses a schema that the registry has accepted; the one before must not be used any more. */
    public ParsedSchema parseStored(SchemaImage image, String context, SchemaContent content)
        throws InvalidSchemaException {
      releaseStored();
      Key key = new Key(context, content);
      Kept parsed = memory.find(key);
      if (parsed != null) {
        reserveStored(parsed.sizeBytes());
      } else {
        SchemaFormat format = format(content);
        SchemaSource source = source(image, context, content, true);
        reserveStored(heapBytes(format, source));
        parsed = new Kept(format.parse(source), storedBytes);
      }
      storedKey = key;
      stored = parsed;
      return parsed.schema();
    }

    private void reserveStored(long sizeBytes) {
      memory.reserve(sizeBytes, ownBytes);
      storedBytes = sizeBytes;
    }

    private void releaseStored() {
      memory.release(storedBytes);
      storedBytes = 0;
      if (storedKey != null && stored != null) {
        memory.keep(storedKey, stored);
      }
      stored = null;
    }

    @Override
    public void close() {
      memory.release(ownBytes);
      ownBytes = 0;
      releaseStored();
    }
  }

  private static SchemaFormat format(SchemaContent content) throws InvalidSchemaException {
    return SchemaFormat.of(content.type())
        .orElseThrow(
            () ->
                new InvalidSchemaException(
                    "the schema type '" + content.type() + "' is not supported"));
  }

  private static SchemaSource source(
      SchemaImage image, String context, SchemaContent content, boolean stored)
      throws InvalidSchemaException {
    Map<String, SchemaSource.Reference> references = new LinkedHashMap<>();
    collect(image, context, content, references, 0);
    return new SchemaSource(content.text(), references.values().stream().toList(), stored);
  }

  private static long heapBytes(SchemaFormat format, SchemaSource source) {
    return format.heapBytes(source.text())
        + source.references().stream().mapToLong(one -> format.heapBytes(one.text())).sum();
  }

  private static void collect(
      SchemaImage image,
      String context,
      SchemaContent content,
      Map<String, SchemaSource.Reference> into,
      int depth)
      throws InvalidSchemaException {
    for (SchemaReference reference : content.references()) {
      if (into.containsKey(reference.name())) {
        continue;
      }
      if (depth >= MAX_DEPTH || into.size() >= MAX_REFERENCES) {
        throw new InvalidSchemaException(
            "the schema has more than %s references, or they are nested deeper than %s"
                .formatted(MAX_REFERENCES, MAX_DEPTH));
      }
      SchemaVersion target =
          image
              .referenced(context, reference)
              .orElseThrow(() -> new InvalidSchemaException(reference.whyMissing()));
      collect(image, SubjectName.of(target.subject()).context(), target.content(), into, depth + 1);
      into.putIfAbsent(
          reference.name(), new SchemaSource.Reference(reference.name(), target.content().text()));
    }
  }
}
