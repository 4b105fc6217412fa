package io.millrace.endpoint.admin;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.StreamException;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Scope;
import io.millrace.model.access.TicketHolder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checks of a request for a ticket, and its issuing. A part that the request leaves out is
 * null, and an invalid one is refused with INVALID_REQUEST.
 */
public final class TicketAdmin {
  private static final Logger LOG = LoggerFactory.getLogger(TicketAdmin.class);
  private static final int MAX_SECONDS = ClientLogins.TICKET_MAX_SECONDS;
  private static final int MAX_LABEL_LENGTH = 100;

  /** A ticket travels in URLs, and each of its reads parses the condition again. */
  private static final int MAX_WHERE_BYTES = 2_048;

  private static final Pattern SUBJECT =
      Pattern.compile("[^\\p{Cc}\\p{Cs}]{1," + TicketHolder.MAX_SUBJECT_LENGTH + "}");
  private static final Pattern TOPICS = Pattern.compile("[A-Za-z0-9._-]+\\*?|\\*");

  /** The operations on topics that a ticket can allow, as they are spelled in the request. */
  private static final Set<Operation> OPERATIONS =
      Set.of(
          Operation.READ,
          Operation.WRITE,
          Operation.CANCEL,
          Operation.DESCRIBE,
          Operation.DESCRIBE_CONFIGS,
          Operation.ALL);

  /** The operation write, without the limit to the keys that the holder reads. */
  private static final String WRITE_ALL_KEYS = "write-all-keys";

  private final ClientLogins logins;
  private final ClientAccess access;

  public TicketAdmin(ClientLogins logins, ClientAccess access) {
    this.logins = logins;
    this.access = access;
  }

  /** Issues a ticket in the client's name; see {@link ClientLogins#issueTicket}. */
  public String issue(Scope scope, TicketHolder holder, int seconds, String label) {
    if (seconds < 1 || seconds > MAX_SECONDS || label.length() > MAX_LABEL_LENGTH) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "expected 1 to %s seconds and a label of up to %s characters"
              .formatted(MAX_SECONDS, MAX_LABEL_LENGTH));
    }
    if (scope.namesCancel()) {
      access.require(Feature.OUTPUTS, "issue a ticket that cancels outputs");
    }
    Identity issuer = access.identity();
    String ticket =
        logins.issueTicket(access, scope, holder, TimeUnit.SECONDS.toMillis(seconds), label);
    LOG.info(
        "issued a ticket: user={} subject={} topics={} operations={} seconds={} label={}",
        issuer.principal(),
        holder.subject(),
        scope.permissions().isEmpty() ? scope.topics() : scope.permissions().keySet(),
        scope.operations(),
        seconds,
        label.replaceAll("[^\\x20-\\x7e]", "?"));
    return ticket;
  }

  /**
   * The scope that treats these topics alike. Its holder writes only the keys that it may read,
   * unless the request says otherwise.
   */
  public static Scope scope(
      List<String> topics,
      List<String> operations,
      @Nullable List<String> keyPrefixes,
      @Nullable String where,
      @Nullable String select,
      @Nullable List<String> writeKeyPrefixes) {
    Scope asked =
        new Scope(
            topics.stream().map(TicketAdmin::topic).collect(Collectors.toSet()),
            operations.stream().map(TicketAdmin::operation).collect(Collectors.toSet()),
            prefixes(keyPrefixes, "keyPrefixes", "leave it out to allow all keys"),
            where == null ? "" : condition(where),
            select == null ? "" : selection(select),
            prefixes(
                writeKeyPrefixes,
                "writeKeyPrefixes",
                "to allow all keys, leave it out and use the operation " + WRITE_ALL_KEYS));
    boolean writesAllKeys = operations.contains(WRITE_ALL_KEYS);
    if (writesAllKeys && writeKeyPrefixes != null) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the operation %s contradicts writeKeyPrefixes; use the operation write"
              .formatted(WRITE_ALL_KEYS));
    }
    return writesAllKeys
            || writeKeyPrefixes != null
            || !asked.operations().contains(Operation.WRITE)
        ? asked
        : writingReadKeys(asked);
  }

  /**
   * A condition on values cannot limit writes, since it says nothing of the rows that they replace.
   */
  private static Scope writingReadKeys(Scope asked) {
    if (asked.keyPrefixes().isEmpty() && !asked.where().isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "this ticket could overwrite the records that its where hides; add keyPrefixes or writeKeyPrefixes, or allow that with the operation "
              + WRITE_ALL_KEYS);
    }
    return new Scope(
        asked.topics(),
        asked.operations(),
        asked.keyPrefixes(),
        asked.where(),
        asked.select(),
        asked.keyPrefixes());
  }

  /** The holder, who needs a subject to have a rate limit. */
  public static TicketHolder holder(
      @Nullable String subject,
      @Nullable Integer producerByteRate,
      @Nullable Integer consumerByteRate) {
    TicketHolder holder =
        new TicketHolder(
            Objects.requireNonNullElse(subject, ""),
            rate(producerByteRate, "producerByteRate"),
            rate(consumerByteRate, "consumerByteRate"));
    if ((subject != null || holder.hasQuota()) && !SUBJECT.matcher(holder.subject()).matches()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "expected a subject of 1 to %s characters, without control characters"
              .formatted(TicketHolder.MAX_SUBJECT_LENGTH));
    }
    return holder;
  }

  private static int rate(@Nullable Integer rate, String name) {
    if (rate != null && rate < 1) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, name + " must be 1 or more; leave it out for no limit");
    }
    return rate == null ? 0 : rate;
  }

  /** A blank condition is refused: a mistake of the issuer must not open all records. */
  private static String condition(String where) {
    if (Query.of(where, null).isEverything()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "where is empty; leave it out to allow all records");
    } else if (where.getBytes(StandardCharsets.UTF_8).length > MAX_WHERE_BYTES) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "a ticket's where may have %s bytes, with its lists".formatted(MAX_WHERE_BYTES));
    }
    return where;
  }

  private static String selection(String select) {
    if (Query.of(null, select).isEverything()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "select is empty; leave it out to allow all fields");
    }
    return select;
  }

  /** An empty list or prefix is refused for the same reason as a blank condition. */
  private static Set<String> prefixes(@Nullable List<String> prefixes, String name, String advice) {
    if (prefixes == null) {
      return Set.of();
    }
    if (prefixes.isEmpty() || prefixes.contains("")) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, name + " is empty or has an empty prefix; " + advice);
    }
    return Set.copyOf(prefixes);
  }

  private static String topic(String pattern) {
    if (!TOPICS.matcher(pattern).matches()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "a topic is neither a name nor the beginning of names with a * at its end");
    }
    return pattern;
  }

  private static Operation operation(String name) {
    if (name.equals(WRITE_ALL_KEYS)) {
      return Operation.WRITE;
    }
    return OPERATIONS.stream()
        .filter(each -> spelled(each).equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new StreamException(
                    ErrorCode.INVALID_REQUEST,
                    "an operation is '%s', expected one of %s, %s"
                        .formatted(
                            name,
                            Arrays.stream(Operation.values())
                                .filter(OPERATIONS::contains)
                                .map(TicketAdmin::spelled)
                                .collect(Collectors.joining(", ")),
                            WRITE_ALL_KEYS)));
  }

  private static String spelled(Operation operation) {
    return operation.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
