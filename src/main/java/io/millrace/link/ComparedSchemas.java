package io.millrace.link;

import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.link.LinkComparison.Kind;
import io.millrace.model.link.LinkComparison.Verdict;
import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SubjectName;
import io.millrace.record.RecordReader;
import io.millrace.schema.SchemaImage;
import io.millrace.schema.SchemaVersion;
import io.millrace.schema.codec.SchemaRecordCodec;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The schemas of one side of a link, as its {@code _schemas} has them.
 *
 * <p>Threading: one thread at a time.
 */
public final class ComparedSchemas {
  private final SchemaRecordCodec codec = new SchemaRecordCodec();
  private final long maxBytes;
  private SchemaImage image = SchemaImage.EMPTY;

  public ComparedSchemas(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Applies the next records of the topic; returns the offset at which to go on. */
  public long replay(FetchedRecords records) {
    long end = records.nextOffset();
    for (RecordReader each = records.nextBefore(end);
        each != null;
        each = records.nextBefore(end)) {
      ByteBuffer key = each.key();
      if (key != null) {
        image = codec.decode(key, each.value()).map(image::with).orElse(image);
      }
      if (image.sizeBytes() > maxBytes) {
        throw new StreamException(
            ErrorCode.POLICY_VIOLATION,
            "the schemas need more than %s bytes; raise link.memory.bytes, or give the link schemas=false"
                .formatted(maxBytes));
      }
    }
    return end;
  }

  /**
   * Adds a finding for each id of this side, which is the source. Records name only the id.
   *
   * @param areCopied whether the link is going to make both sides equal
   */
  public void compare(ComparedSchemas here, boolean areCopied, Findings into) {
    Set<String> seen = new HashSet<>();
    for (SchemaVersion version : image.subjects().stream().flatMap(List::stream).toList()) {
      String context = SubjectName.of(version.subject()).context();
      String name = new SubjectName(context, String.valueOf(version.id())).toString();
      if (!seen.add(name)) {
        continue;
      }
      Optional<SchemaContent> ours = here.image.schema(context, version.id());
      String used =
          "version %s of %s at the source".formatted(version.version(), version.subject());
      if (ours.equals(image.schema(context, version.id()))) {
        into.add(Kind.SCHEMA, name, Verdict.SAME, "");
      } else if (areCopied) {
        into.add(Kind.SCHEMA, name, Verdict.BEHIND, used + " is not copied yet");
      } else {
        into.addOfTopic(
            InternalTopics.SCHEMAS.value(),
            Kind.SCHEMA,
            name,
            Verdict.DIFFERENT,
            "this id is %s, but %s here, so its records would be misread"
                .formatted(used, ours.isPresent() ? "another schema" : "free for another schema"));
      }
    }
  }
}
