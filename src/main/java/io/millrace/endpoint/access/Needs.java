package io.millrace.endpoint.access;

import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.util.Locale;

/**
 * The rights that a request needs: operations on resources, a login only, or nothing. Every request
 * of every protocol is registered with its own, and its handler can ask for no other rights. Of
 * several rights it needs those for the resources that it names.
 */
public final class Needs {
  /** For requests that clients send before they log in. */
  public static final Needs NOTHING = new Needs("nothing", 0, 0);

  /** For requests that every user may send. */
  public static final Needs PRINCIPAL = new Needs("a principal", 0, 0);

  /** More than the codes of operations. */
  private static final int OPERATIONS = 16;

  private final String text;

  /** A bit for each operation on each type of resource. */
  private final long rights;

  /** Those of the rights that are sufficient in place of another. */
  private final long alternatives;

  private Needs(String text, long rights, long alternatives) {
    this.alternatives = alternatives;
    this.text = text;
    this.rights = rights;
  }

  /** For requests that do this with resources of this type. */
  public static Needs to(Operation operation, ResourceType type) {
    return new Needs(text(operation, type), rights(operation, type), 0);
  }

  /** These, and a right that other resources in the request need. */
  public Needs and(Operation operation, ResourceType type) {
    return new Needs(
        text + ", " + text(operation, type), rights | rights(operation, type), alternatives);
  }

  /** These, but another right is sufficient in place of the last one. */
  public Needs or(Operation operation, ResourceType type) {
    return new Needs(
        text + " or " + text(operation, type),
        rights | rights(operation, type),
        alternatives | bit(operation, type));
  }

  boolean isAlternative(Operation operation, ResourceType type) {
    return (alternatives & bit(operation, type)) != 0;
  }

  boolean include(Operation operation, ResourceType type) {
    return (rights & bit(operation, type)) != 0;
  }

  /** With reading, writing, deleting and altering comes describing, as in ACLs. */
  private static long rights(Operation operation, ResourceType type) {
    return bit(operation, type)
        | switch (operation) {
          case READ, WRITE, DELETE, ALTER, CANCEL -> bit(Operation.DESCRIBE, type);
          case ALTER_CONFIGS -> bit(Operation.DESCRIBE_CONFIGS, type);
          default -> 0;
        };
  }

  private static long bit(Operation operation, ResourceType type) {
    return 1L << (OPERATIONS * (type.code() - ResourceType.TOPIC.code()) + operation.code());
  }

  private static String text(Operation operation, ResourceType type) {
    return operation + " " + type.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** As in the table of requests, such as {@code READ group, READ topic}. */
  @Override
  public String toString() {
    return text;
  }
}
