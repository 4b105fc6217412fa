package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.endpoint.access.NamedResources;
import io.millrace.endpoint.access.Needs;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.Scope;
import io.millrace.model.access.TicketHolder;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes by which a user who is logged in sees who it is, and issues tickets for web pages.
 *
 * <p>Threading: one event loop.
 */
final class TicketRoutes implements HttpRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(TicketRoutes.class);
  private static final BodyLimit LIMIT = new BodyLimit(1 << 20, "of a ticket");
  private static final int MAX_SECONDS = ClientLogins.TICKET_MAX_SECONDS;
  private static final int MAX_LABEL_LENGTH = 100;

  private static final Pattern SUBJECT =
      Pattern.compile("[^\\p{Cc}\\p{Cs}]{1," + TicketHolder.MAX_SUBJECT_LENGTH + "}");
  private static final Pattern TOPICS = Pattern.compile("[A-Za-z0-9._-]+\\*?|\\*");

  /** The operations on topics that a ticket can allow, as they are spelled in the request. */
  private static final Set<Operation> OPERATIONS =
      Set.of(
          Operation.READ,
          Operation.WRITE,
          Operation.DESCRIBE,
          Operation.DESCRIBE_CONFIGS,
          Operation.ALL);

  private final ClientLogins logins;
  private final RequestBodies bodies;

  TicketRoutes(ClientLogins logins, RequestBodies bodies) {
    this.logins = logins;
    this.bodies = bodies;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/v1/tickets")
        .on(HttpMethod.POST, Needs.PRINCIPAL, bodies.json(LIMIT), this::issue)
        .end();
    resources.at("/v1/whoami").on(HttpMethod.GET, Needs.PRINCIPAL, TicketRoutes::whoami).end();
  }

  private static void whoami(RoutingContext context, ClientAccess access) {
    JsonReply.send(
        context,
        200,
        new JsonObject(access.describeLogin().members())
            .copy()
            .put(
                "mayDescribeCluster",
                NamedResources.isVisible(
                    ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME, access)));
  }

  private void issue(RoutingContext context, ClientAccess access) {
    JsonMembers body = JsonMembers.of(context);
    Scope scope = body.has("permissions") ? permissions(body) : scope(body.list("topics"), body);
    TicketHolder holder = holder(body);
    int seconds = body.integer("seconds", MAX_SECONDS);
    String label = body.text("label", "");
    body.refuseOthers();
    if (seconds < 1 || seconds > MAX_SECONDS || label.length() > MAX_LABEL_LENGTH) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "expected 1 to %s seconds and a label of up to %s characters"
              .formatted(MAX_SECONDS, MAX_LABEL_LENGTH));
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
    JsonReply.send(context, 201, new JsonObject().put("ticket", ticket));
  }

  private static Scope scope(List<String> topics, JsonMembers body) {
    return new Scope(
        topics.stream().map(TicketRoutes::topic).collect(Collectors.toSet()),
        body.list("operations").stream().map(TicketRoutes::operation).collect(Collectors.toSet()),
        prefixes(body, "keyPrefixes"),
        body.has("where") ? condition(body.text("where", "")) : "",
        body.has("select") ? selection(body.text("select", "")) : "",
        prefixes(body, "writeKeyPrefixes"));
  }

  private static Scope permissions(JsonMembers body) {
    Map<String, Scope> byTopic = new HashMap<>();
    body.objects("permissions")
        .forEach(
            (topic, members) -> {
              byTopic.put(topic, scope(List.of(topic), members));
              members.refuseOthers();
            });
    return Scope.of(byTopic);
  }

  private static TicketHolder holder(JsonMembers body) {
    boolean hasSubject = body.has("subject");
    TicketHolder holder =
        new TicketHolder(
            body.text("subject", ""),
            rate(body, "producerByteRate"),
            rate(body, "consumerByteRate"));
    if ((hasSubject || holder.hasQuota()) && !SUBJECT.matcher(holder.subject()).matches()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "expected a subject of 1 to %s characters, without control characters"
              .formatted(TicketHolder.MAX_SUBJECT_LENGTH));
    }
    return holder;
  }

  private static int rate(JsonMembers body, String name) {
    boolean isGiven = body.has(name);
    int rate = body.integer(name, 0);
    if (isGiven && rate < 1) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, name + " must be 1 or more; leave it out for no limit");
    }
    return rate;
  }

  /** A blank condition is refused: a mistake of the issuer must not open all records. */
  private static String condition(String where) {
    if (Query.of(where, null).isEverything()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "where is empty; leave it out to allow all records");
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
  private static Set<String> prefixes(JsonMembers body, String name) {
    if (!body.has(name)) {
      return Set.of();
    }
    List<String> prefixes = body.list(name);
    if (prefixes.isEmpty() || prefixes.contains("")) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          name + " is empty or has an empty prefix; leave it out to allow all records");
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
    return OPERATIONS.stream()
        .filter(each -> spelled(each).equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new StreamException(
                    ErrorCode.INVALID_REQUEST,
                    "an operation is '%s', expected one of %s"
                        .formatted(
                            name,
                            Arrays.stream(Operation.values())
                                .filter(OPERATIONS::contains)
                                .map(TicketRoutes::spelled)
                                .collect(Collectors.joining(", ")))));
  }

  private static String spelled(Operation operation) {
    return operation.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
