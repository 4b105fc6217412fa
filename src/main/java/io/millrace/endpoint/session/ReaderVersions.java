package io.millrace.endpoint.session;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.schema.SchemaContent;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.schema.SchemaVersion;
import io.vertx.core.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The version of {@code TOPIC-value} that a reader wants its values as: a number from 1, {@link
 * #LATEST}, or {@link ContentDecoder#AS_WRITTEN}.
 */
public final class ReaderVersions {
  public static final String PARAMETER = "schemaVersion";
  public static final int LATEST = -1;

  private ReaderVersions() {}

  /**
   * The version in the parameters of a URL.
   *
   * @throws StreamException INVALID_REQUEST
   */
  public static int askedBy(Function<String, @Nullable String> parameters) {
    String text = parameters.apply(PARAMETER);
    if (text == null) {
      return ContentDecoder.AS_WRITTEN;
    } else if (text.equals("latest")) {
      return LATEST;
    } else if (text.matches("[1-9][0-9]{0,8}")) {
      return Integer.parseInt(text);
    }
    throw new StreamException(
        ErrorCode.INVALID_REQUEST, PARAMETER + " is neither latest nor a number from 1");
  }

  /** Whether a URL asks for decoded records, which a version does unless it says otherwise. */
  public static boolean decodes(Function<String, @Nullable String> parameters) {
    String decode = parameters.apply("decode");
    return decode == null
        ? parameters.apply(PARAMETER) != null
        : ContentDecoder.isAsked("decode", decode);
  }

  /**
   * The number of a version, once this node knows it. A soft-deleted one can be named, so that its
   * readers can reconnect.
   *
   * @param topic which the client may read
   * @return fails with NOT_FOUND, with INVALID_REQUEST if it is not Avro, or with a retriable error
   */
  public static Future<Integer> resolve(SessionLoop loop, TopicName topic, int asked) {
    return asked == ContentDecoder.AS_WRITTEN
        ? Future.succeededFuture(asked)
        : find(loop, topic, asked).map(ReaderVersions::numberOf);
  }

  /**
   * The schema id of a version of any format, for a writer that has named it.
   *
   * @return fails with NOT_FOUND, or with a retriable error
   */
  public static Future<Integer> schemaId(SessionLoop loop, TopicName topic, int asked) {
    return find(loop, topic, asked).map(SchemaVersion::id);
  }

  private static Future<SchemaVersion> find(SessionLoop loop, TopicName topic, int asked) {
    RecordSchemas schemas = loop.schemas();
    boolean isKnown = asked != LATEST && schemas.valueVersion(topic, asked).isPresent();
    return (isKnown ? Future.<Void>succeededFuture() : loop.readSchemas())
        // While the registry has no leader, it gets no new version either.
        .recover(
            cause ->
                schemas.isLoaded() && schemas.valueVersion(topic, asked).isPresent()
                    ? Future.succeededFuture()
                    : Future.failedFuture(cause))
        .map(read -> schemas.valueVersion(topic, asked).orElseThrow(() -> missing(topic, asked)));
  }

  private static StreamException missing(TopicName topic, int asked) {
    return new StreamException(
        ErrorCode.NOT_FOUND,
        "the subject '%s-value' has no %s; register it, or name no schema version"
            .formatted(topic, asked == LATEST ? "schema" : "version " + asked));
  }

  private static int numberOf(SchemaVersion version) {
    if (!version.content().type().equals(SchemaContent.AVRO)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "version %s of '%s' is %s, and only Avro is read as another version; read without a schema version"
              .formatted(version.version(), version.subject(), version.content().type()));
    }
    return version.version();
  }
}
