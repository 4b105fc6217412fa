package io.millrace.endpoint.access;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.CREATE;
import static io.millrace.model.access.Operation.IDEMPOTENT_WRITE;
import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.access.Authorizer;
import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.StreamException;
import io.millrace.model.TicketProducerIds;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.GeneratedNames;
import io.millrace.model.access.Identity;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.LoginDetails;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.Scope;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.Reader;
import io.millrace.model.image.GroupImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.quota.ClientQuotas;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The access of a client while it sends one type of request: the only way from the names in its
 * requests to topics and groups, and to {@link #controller} and {@link #administration}. Each
 * method first decides whether the client may do that, and throws IllegalStateException if the
 * request is not registered with the right.
 *
 * <p>A right that a request needs on the cluster, and not on topics or groups, is decided for the
 * cluster. Who may not describe a topic is told the same whether it exists or not.
 *
 * <p>Threading: its connection's event loop.
 */
public final class ClientAccess {
  /** Why the connection of a {@link #isRevoked} client is closed. */
  public static final String REVOKED =
      "the user was deleted or has got another password, or the ticket or its key has ended";

  /** The reason why a stream or request ends that began under an earlier ticket. */
  public static final String REPLACED =
      "the ticket was replaced by one with other permissions; repeat the request";

  private final AccessControl control;
  private final Client client;
  private final Needs needs;
  private final ClientQuotas quotas;
  private final String request;
  private final boolean filtersKeys;
  private @Nullable Decisions decisions;
  private @Nullable Object decisionsVersion;

  ClientAccess(AccessControl control, Client client, Needs needs, ClientQuotas quotas) {
    this(control, client, needs, quotas, "", false);
  }

  private ClientAccess(
      AccessControl control,
      Client client,
      Needs needs,
      ClientQuotas quotas,
      String request,
      boolean filtersKeys) {
    this.control = control;
    this.client = client;
    this.needs = needs;
    this.quotas = quotas;
    this.request = request;
    this.filtersKeys = filtersKeys;
  }

  /**
   * The same client's access for a type of request.
   *
   * @param type its name, for the audit log
   */
  public ClientAccess with(Needs others, String type) {
    return others == needs
        ? this
        : new ClientAccess(control, client, others, quotas, type, filtersKeys);
  }

  /** The same access, with another name of the request in the audit log. */
  public ClientAccess named(String type) {
    return new ClientAccess(control, client, needs, quotas, type, filtersKeys);
  }

  /**
   * The same access for a caller that reads and writes only the records that the client's ticket
   * allows. Others are refused each operation that the ticket {@link Scope#limits}.
   */
  public ClientAccess filteringKeys() {
    return new ClientAccess(control, client, needs, quotas, request, true);
  }

  /**
   * The client's access after a log-in on its connection. If it is the same user as before, its new
   * groups also count for the streams and requests that are open.
   */
  public ClientAccess loggedInAs(Identity next) {
    if (!identity().isRenewedBy(next)) {
      client.onReplaced();
      return control.of(next, address(), Needs.NOTHING);
    }
    control.onLogin(next, address());
    client.renew(next, control.image().access());
    quotas.setHolder(next.holder());
    return this;
  }

  /** Who the client is, for itself to see. */
  public LoginDetails describeLogin() {
    Identity identity = identity();
    return new LoginDetails(
        identity.principal().name(),
        identity.groupNames(),
        control.authorizer().isSuperUser(identity.principal(), identity.groups()),
        identity.scope() != null,
        identity.validForMs(control.time().wallClockMs()));
  }

  /** Whether this is still who the client is. */
  public boolean isOf(Identity identity) {
    return client.identity().equals(identity) && !isRevoked();
  }

  /** Who the client is. */
  public Identity identity() {
    return client.identity();
  }

  /** The client's address, numeric. */
  public String address() {
    return client.address();
  }

  /** The client, if ACLs limit what it may read. */
  Optional<Reader> reader() {
    if (!control.refuses()) {
      return Optional.empty();
    }
    // Each heartbeat has the groups anew, so those that no rule names need not be stored.
    List<String> groups =
        control.authorizer().relevant(client.groups()).stream()
            .map(Principal::name)
            .sorted()
            .toList();
    return Optional.of(new Reader(client.principal().name(), groups, client.address()));
  }

  /** The producers of a client that sends plain records, for a topic that it may write to. */
  public ProducerTokens producers(TopicImage topic) {
    return new ProducerTokens(
        identity(), topic.id(), control.image().access().keys(KeyPurpose.TICKETS));
  }

  /** The key that has signed the client's ticket, followed by all ticket keys of the cluster. */
  public List<ClusterKey> ticketKeys() {
    return Stream.concat(
            Stream.of(Objects.requireNonNull(identity().ticketKey())),
            control.image().access().keys(KeyPurpose.TICKETS).stream())
        .toList();
  }

  /**
   * True if the client may write a batch of its own making to a topic that it may write to. Such a
   * batch can have any headers, and the producer id of another writer.
   */
  public boolean maySendBatch(TopicImage topic, long producerId) {
    return identity().scope() == null
        || (!identity().holder().isNamed()
            && !TicketProducerIds.contains(producerId)
            && topic.settings().get(TopicSettings.TICKET_SUBJECT_HEADER).isEmpty());
  }

  /**
   * Whether the user has been deleted or got another password since the client logged in, or its
   * ticket or the key of that has ended: then its connection is to be closed.
   */
  public boolean isRevoked() {
    client.checkTicket(control.image().disconnects());
    return client.isRevoked(control.image().access(), control.time());
  }

  /** See {@link Client#endsBy}. */
  public boolean endsBy(long timeMs) {
    return client.endsBy(control.image().access(), timeMs);
  }

  /** See {@link Client#beginChange}. */
  Runnable beginChange(AccessChange change) {
    return client.beginChange(change, control.image().access(), control.time());
  }

  /**
   * The same object as long as users, ACLs and the client's groups stay the same, and with them
   * what is allowed.
   */
  public Object version() {
    return client.version(control.image().access());
  }

  /** The client's access to users, ACLs and quotas. */
  public AccessAdministration administration() {
    return new AccessAdministration(this, control);
  }

  /** The quotas of this client, and what it has used of them. */
  public ClientQuotas quotas() {
    return quotas;
  }

  /** Whether the client may do this. */
  public boolean allows(Operation operation, ResourceType type, String name) {
    return decide(operation, type, name, true);
  }

  private boolean decide(Operation operation, ResourceType type, String name, boolean isLogged) {
    boolean ofCluster = !needs.include(operation, type);
    if (ofCluster && !needs.include(operation, CLUSTER)) {
      throw new IllegalStateException(
          "a request that needs " + needs + " asks for " + Needs.to(operation, type));
    }
    ResourceType resourceType = ofCluster ? CLUSTER : type;
    String resource = ofCluster ? ResourcePattern.CLUSTER_NAME : name;
    boolean isInScope = isInScope(operation, resourceType, resource);
    boolean allowed =
        isInScope
            && (control.isOpen() || decisions().allow(operation, resourceType, resource, isLogged));
    if (isLogged && control.journal().isAudited()) {
      client
          .audit()
          .onDecision(
              request,
              operation,
              resourceType,
              resource,
              allowed,
              () -> isInScope ? reason(operation, resourceType, resource) : "TICKET");
    }
    return allowed;
  }

  /** Whether the client may do this if ACLs allow it: tickets allow less than their issuers may. */
  private boolean isInScope(Operation operation, ResourceType type, String name) {
    Scope ticket = identity().scope();
    return ticket == null
        || (identity().mayDo(operation, type, name)
            && (filtersKeys || !ticket.forTopic(name).limits(operation))
            // Kafka's consumers get batches as they are stored, with the header that tickets hide.
            && (ticket.isUnlimited() || !request.equals("Fetch")));
  }

  private String reason(Operation operation, ResourceType type, String name) {
    return control
        .authorizer()
        .decide(client.principal(), client.groups(), client.address(), operation, type, name)
        .reason();
  }

  /** Writes a change to the audit log. */
  public void auditChange(Object change, boolean allowed) {
    client.audit().onChange(request, change, allowed);
  }

  /**
   * Writes a change to the audit log once it is made, or may have been.
   *
   * @param resource such as {@code topic:flights}
   */
  public <T> Future<T> audited(String resource, String change, Future<T> outcome) {
    return outcome.andThen(
        done -> {
          ErrorCode code =
              done.succeeded() ? ErrorCode.NONE : StreamException.of(done.cause()).code();
          if (done.succeeded()
              || code == ErrorCode.REQUEST_TIMED_OUT
              || code == ErrorCode.UNKNOWN_OUTCOME) {
            client.audit().onChange(request, change, resource, done.succeeded() ? "" : code.name());
          }
        });
  }

  /**
   * Whether a commit from outside a group is audited. In Kafka's protocol, a reset looks like each
   * commit of a consumer that assigns its own partitions, so only the first counts.
   */
  boolean auditsCommit(String group) {
    return control.journal().isAudited()
        && (!request.equals("OffsetCommit") || client.audit().isFirstCommit(group));
  }

  @SuppressWarnings("ReferenceEquality") // Unchanged rights have the same version object.
  private Decisions decisions() {
    Decisions known = decisions;
    Object version = version();
    if (known == null || version != decisionsVersion) {
      decisionsVersion = version;
      known = control.decisions(client);
      decisions = known;
    }
    return known;
  }

  /**
   * @throws StreamException if the client may not do this
   */
  public void require(Operation operation, ResourceType type, String name) {
    if (!allows(operation, type, name)) {
      throw refusal(operation, type, name);
    }
  }

  /**
   * @throws StreamException CLUSTER_AUTHORIZATION_FAILED if the client may not do this with the
   *     cluster
   */
  public void require(Operation operation) {
    require(operation, CLUSTER, ResourcePattern.CLUSTER_NAME);
  }

  /**
   * Requires a right again that the client had before its request waited.
   *
   * @throws StreamException if the client has lost it, or may not log in any more
   */
  public void requireStill(Operation operation, ResourceType type, String name) {
    if (isRevoked()) {
      throw new StreamException(ErrorCode.AUTHENTICATION_FAILED, REVOKED);
    } else if (client.isReplaced()) {
      throw new StreamException(ErrorCode.CREDENTIAL_EXPIRED, REPLACED);
    }
    require(operation, type, name);
  }

  StreamException refusal(Operation operation, ResourceType type, String name) {
    ErrorCode code =
        switch (type) {
          case TOPIC -> ErrorCode.TOPIC_AUTHORIZATION_FAILED;
          case GROUP -> ErrorCode.GROUP_AUTHORIZATION_FAILED;
          case CLUSTER -> ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
          case TRANSACTIONAL_ID -> ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
        };
    String refused =
        client.principal() + " may not " + Needs.to(operation, type) + " '" + name + "'";
    return new StreamException(code, refused + cause(operation, type, name));
  }

  /** The end of a refusal's sentence, about the client's ticket or a generated name. */
  private String cause(Operation operation, ResourceType type, String name) {
    if (isInScope(operation, type, name)) {
      return GeneratedNames.textOf(type, name)
          .map("; that name looks generated, so its ACL should be for '%s'"::formatted)
          .orElse("");
    } else if (identity().mayDo(operation, type, name)) {
      return " in this way with a ticket that limits records";
    }
    return switch (type) {
      case TOPIC -> " with this ticket";
      case GROUP, CLUSTER -> " with a ticket, which covers only topics";
      case TRANSACTIONAL_ID ->
          " with a ticket; send the transaction without an id, or authenticate as a user";
    };
  }

  /**
   * Those resources in a list with which the client may do this, or all if it may do this with the
   * cluster and the request needs one or the other.
   */
  public <T> Collection<T> filter(
      Operation operation, ResourceType type, Collection<T> all, Function<T, String> name) {
    if (needs.isAlternative(operation, CLUSTER)
        && decide(operation, CLUSTER, ResourcePattern.CLUSTER_NAME, false)) {
      return all;
    }
    return all.stream().filter(one -> decide(operation, type, name.apply(one), false)).toList();
  }

  /** Those of these operations that the client may do, whatever its request needs (KIP-430). */
  public List<Operation> allowed(List<Operation> operations, ResourceType type, String name) {
    return operations.stream()
        .filter(one -> isInScope(one, type, name))
        .filter(one -> control.isOpen() || decisions().allow(one, type, name, false))
        .toList();
  }

  /**
   * The topics that the client may describe at this moment, whatever its request needs, as a test
   * that any thread may use; empty if nothing limits the client.
   */
  public Optional<Predicate<String>> describableTopics() {
    Identity identity = identity();
    Predicate<String> isInScope = topic -> identity.mayDo(Operation.DESCRIBE, TOPIC, topic);
    if (!control.refuses()) {
      return identity.scope() == null ? Optional.empty() : Optional.of(isInScope);
    }
    Authorizer rules = control.authorizer();
    String address = address();
    return Optional.of(
        isInScope.and(
            topic ->
                rules
                    .decide(
                        identity.principal(),
                        identity.groups(),
                        address,
                        Operation.DESCRIBE,
                        TOPIC,
                        topic)
                    .allowed()));
  }

  /** All topics with which the client may do this. */
  public Collection<TopicImage> topics(Operation operation) {
    return filter(operation, TOPIC, control.image().topics(), topic -> topic.name().value());
  }

  /**
   * The topic of this name in the newest image; null if the client may not do this with it, or
   * there is none ({@link #whyMissing(Operation, String)}).
   */
  public @Nullable TopicImage topic(Operation operation, String name) {
    if (!allows(operation, TOPIC, name)) {
      return null;
    }
    try {
      return control.image().topic(new TopicName(name)).orElse(null);
    } catch (StreamException e) {
      // Not a valid topic name, so there is no such topic.
      return null;
    }
  }

  /** Why there is no {@link #topic(Operation, String)}. */
  public ErrorCode whyMissing(Operation operation, String name) {
    return allows(operation, TOPIC, name)
        ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  }

  /** The topic with this id; null if the client may not do this with it, or there is none. */
  public @Nullable TopicImage topic(Operation operation, TopicId id) {
    TopicImage topic = control.image().topic(id).orElse(null);
    return topic != null && allows(operation, TOPIC, topic.name().value()) ? topic : null;
  }

  /**
   * Why there is no {@link #topic(Operation, TopicId)}. Ids are random, so nobody finds topics by
   * trying them.
   */
  public ErrorCode whyMissing(TopicId id) {
    return control.image().topic(id).isPresent()
        ? ErrorCode.TOPIC_AUTHORIZATION_FAILED
        : ErrorCode.UNKNOWN_TOPIC_ID;
  }

  /**
   * The topic of this name.
   *
   * @throws StreamException TOPIC_AUTHORIZATION_FAILED, INVALID_TOPIC or UNKNOWN_TOPIC_OR_PARTITION
   */
  public TopicImage requireTopic(Operation operation, String name) {
    require(operation, TOPIC, name);
    return control
        .image()
        .topic(new TopicName(name))
        .orElseThrow(
            () ->
                new StreamException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "there is no topic '" + name + "'; create it first"));
  }

  /**
   * The settings of a group.
   *
   * @throws StreamException GROUP_AUTHORIZATION_FAILED
   */
  public GroupImage group(Operation operation, String groupId) {
    require(operation, GROUP, groupId);
    return control.image().group(groupId);
  }

  /** The settings that the node applies to a member of this group; not to be shown to it. */
  public SettingValues settingsOfMember(NodeSettings node, String groupId) {
    return node.ofGroup(control.image().group(groupId));
  }

  /** The groups that have settings of their own. */
  public Collection<GroupImage> groups(Operation operation) {
    return filter(operation, GROUP, control.image().groups(), GroupImage::groupId);
  }

  /** Whether the client may create a topic of this name. */
  public boolean mayCreate(String topic) {
    String cluster = ResourcePattern.CLUSTER_NAME;
    // While ACLs are only reported, the cluster's check always passes, and would hide the topic's.
    boolean asksCluster =
        control.isOpen()
            || control
                .authorizer()
                .decide(client.principal(), client.groups(), address(), CREATE, CLUSTER, cluster)
                .allowed();
    return (asksCluster && decide(CREATE, CLUSTER, cluster, false)) || allows(CREATE, TOPIC, topic);
  }

  /** The controller, for those commands that the client may give. */
  public ControllerAccess controller() {
    return new ControllerAccess(this, control);
  }

  /** The journal's notes on the orders that the client gives now. */
  public RemovalOrders orders() {
    return new RemovalOrders(this, control);
  }

  /** Whoever creates partitions also chooses their brokers. */
  boolean createsPartitions() {
    return needs.include(CREATE, TOPIC) || needs.include(ALTER, TOPIC);
  }

  /** Whether there may be a topic that the client may write to. */
  boolean mayWriteAny() {
    return (needs.include(IDEMPOTENT_WRITE, CLUSTER)
            && decide(IDEMPOTENT_WRITE, CLUSTER, ResourcePattern.CLUSTER_NAME, false))
        || (identity().mayDo(WRITE) && decisions().allowAny(WRITE, TOPIC));
  }

  /** As {@link ClusterImage#require}, for the present image. */
  public void require(Feature feature, String action) {
    control.image().require(feature, action);
  }
}
