package io.millrace.bus.request;

import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.schema.SchemaReply;
import io.millrace.model.schema.SchemaRequest;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import java.util.Locale;

/**
 * The kinds of coordinators on the bus. A new kind also needs a row in {@code CoordinatorWire}, for
 * its messages between nodes.
 */
public enum CoordinatorKind {
  GROUP("coordinators", GroupRequest.class, GroupReply.class),
  TRANSACTION("transactions", TransactionRequest.class, TransactionReply.class),
  SCHEMA("schemas", SchemaRequest.class, SchemaReply.class),
  SHARE("shares", ShareStateRequest.class, ShareStateReply.class);

  private final String service;
  private final Class<?> requestType;
  private final Class<?> responseType;

  CoordinatorKind(String service, Class<?> requestType, Class<?> responseType) {
    this.service = service;
    this.requestType = requestType;
    this.responseType = responseType;
  }

  /** The name in {@link Addresses}. Nodes of other releases send to it, so it never changes. */
  String service() {
    return service;
  }

  public Class<?> requestType() {
    return requestType;
  }

  public Class<?> responseType() {
    return responseType;
  }

  /** The name in logs, errors and threads, such as {@code group}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
