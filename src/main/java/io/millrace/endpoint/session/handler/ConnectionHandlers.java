package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.CloseCode;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.StreamException;
import io.millrace.model.image.ClusterImage;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.Ping;
import io.millrace.protocol.stream.message.Pong;
import io.millrace.protocol.stream.message.Welcome;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The handlers of messages about the connection itself. */
final class ConnectionHandlers {
  /** The client ids of the command line. An application would keep its connection for days. */
  private static final Set<String> COMMAND_IDS = Set.of("millrace-cli", "millrace-apply");

  private static final int OLDEST = 1;
  private static final int NEWEST = 1;

  private static final List<String> FEATURES =
      List.of(
          Features.HEARTBEAT,
          Features.UNCOMMITTED,
          Features.DECODE_SCHEMA,
          Features.EMPTY_RECORDS,
          Features.TOPIC_LOADS,
          Features.TRANSACTIONS,
          Features.ACCESS,
          Features.MISSING_ACLS,
          Features.ISSUE_TICKETS,
          Features.PROBLEMS,
          Features.SAFE_OPERATIONS,
          Features.SETTINGS,
          Features.GROUP_PRINCIPALS,
          Features.LINKS,
          Features.LINK_COMPARISONS,
          Features.TRASH,
          Features.ERASURE,
          Features.PRESENCE,
          Features.OUTPUTS,
          Features.PREFIX_ERASURE,
          Features.QUEUE_ADMIN,
          Features.DEAD_LETTERS,
          Features.LOST_STREAMS,
          Features.FILTERS,
          Features.KEYS,
          Features.KEY_HISTORY,
          Features.HISTORY_BOUNDS,
          Features.ROWS,
          Features.RECORD_SCHEMAS,
          Features.REGISTRY,
          Features.SCHEMA_VERSIONS,
          Features.WRITER_VERSIONS,
          Features.LOCATE_KEYS,
          Features.MAINTENANCE,
          Features.MOVE_PLANS,
          Features.TRAFFIC,
          Features.CLIENT_COUNTS,
          Features.BACKUPS,
          Features.OUTLINE,
          Features.UNDO_CHECKS,
          Features.RESTORE,
          Features.STORE_CLAIMS,
          Features.PREVIEWS,
          Features.DELETION_FORECASTS,
          Features.CONFIRMATIONS,
          Features.DEAD_LETTER_COUNTS,
          Features.RESTORE_RECORDS,
          Features.MESSAGE_IDS,
          Features.SPLITS,
          Features.SPLIT_BOUNDARIES,
          Features.FORCE_PARTITIONS,
          Features.METADATA_VERSION,
          Features.START_RULE,
          Features.LATEST_ROWS,
          Features.TICKET_CHANGES,
          Features.AUTH,
          Features.PRODUCE_ONCE,
          Features.PRODUCE_BATCHES,
          Features.PRODUCE_ROUNDS,
          Features.QUEUES,
          Features.QUEUE_ATTEMPTS,
          Features.STORED_DISCONNECTS);

  private ConnectionHandlers() {}

  /** Answers a ping with a pong. */
  static void ping(StreamSession session, Ping message, ByteBuf frame, ClientAccess access) {
    session.send(new Pong(message.getNonce()));
    session.streams().onClientAlive();
  }

  /** Accepts a pong, which unlike that of a WebSocket comes from the client's program. */
  static void pong(StreamSession session, Pong message, ByteBuf frame, ClientAccess access) {
    session.onSignOfLife();
    session.streams().onClientAlive();
  }

  /** Negotiates the newest protocol version that both sides support. */
  static void hello(StreamSession session, Hello message, ByteBuf frame, ClientAccess access) {
    int version = Math.min(NEWEST, message.getMaxVersion());
    if (message.getMinVersion() > message.getMaxVersion()
        || version < OLDEST
        || version < message.getMinVersion()) {
      String text =
          "the client supports versions "
              + message.getMinVersion()
              + " to "
              + message.getMaxVersion()
              + ", this server "
              + OLDEST
              + " to "
              + NEWEST;
      session.sendError(null, null, ErrorCode.UNSUPPORTED_VERSION, text);
      session.close(CloseCode.UNSUPPORTED_VERSION, text);
      return;
    }
    if (refusedAsFull(session, () -> isCommand(message))) {
      return;
    }
    session.status.onHello(message.getFeatures());
    if (message.getFeatures().contains(Features.AUTH)) {
      session.toAuthenticating(() -> welcome(session, message, version));
    } else if (session.loop().limits().loginRequired() && access.identity().isAnonymous()) {
      session
          .login()
          .refuse(
              ErrorCode.AUTHENTICATION_FAILED, "clients must log in (hello with the feature auth)");
    } else {
      welcome(session, message, version);
    }
  }

  private static boolean isCommand(Hello message) {
    return COMMAND_IDS.contains(message.getClientId())
        && !message.getFeatures().contains(Features.ROUTE);
  }

  /** Closes a connection of the reserve for commands unless it may use that; true if it did. */
  private static boolean refusedAsFull(StreamSession session, BooleanSupplier mayUseReserve) {
    Optional<StreamException> refusal =
        session.routing.refusalOfOthers().filter(_ -> !mayUseReserve.getAsBoolean());
    refusal.ifPresent(session::onMalformed);
    return refusal.isPresent();
  }

  private static void welcome(StreamSession session, Hello message, int version) {
    if (refusedAsFull(session, session.routing::mayDescribeCluster)) {
      return;
    }
    if (!session.routing.admit(message.getFeatures())) {
      session.onMalformed(
          new StreamException(
              ErrorCode.THROTTLED, "this node has no room for a route; send through another node"));
      return;
    }
    SessionLoop loop = session.loop();
    session.toOpen(message.getClientId(), message.getFeatures());
    if (message.getFeatures().contains(Features.TICKET_CHANGES)) {
      session.login().allowTicketChanges();
    }
    if (message.getFeatures().contains(Features.KEEP_LOCKS)) {
      session.streams().keepLocks();
    }
    if (message.getFeatures().contains(Features.QUEUES_FROM_LATEST)) {
      session.streams().startQueuesAtEnd();
    }
    session.send(
        new Welcome(
            version,
            loop.image().clusterId(),
            loop.services().nodeId().getAsInt(),
            loop.services().serverVersion(),
            loop.limits().maxFrameBytes(),
            features(loop.image())));
    session.routing.onWelcomed(message.getFeatures());
  }

  private static List<String> features(ClusterImage image) {
    return image.supports(Feature.AUTOMATIC_SETTINGS)
        ? Stream.concat(FEATURES.stream(), Stream.of(Features.AUTOMATIC_SETTINGS)).toList()
        : FEATURES;
  }
}
