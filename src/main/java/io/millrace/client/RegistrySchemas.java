package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.schema.format.InvalidSchemaException;
import io.millrace.schema.format.ParsedSchema;
import io.millrace.schema.format.RegisteredSchemas;
import io.millrace.schema.format.SchemaPrefix;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The schemas of a registry as they are at the time of each call.
 *
 * <p>Threading: any; it blocks.
 */
final class RegistrySchemas implements Schemas {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaRegistry.class);

  private final RegisteredSchemas.Registry registry;
  private final BoundedCache<String, List<Version>> listed = new BoundedCache<>();

  RegistrySchemas(RegisteredSchemas.Registry registry) {
    this.registry = registry;
  }

  static String versionsPath(String subject) {
    return "/subjects/" + RegisteredSchemas.segment(subject) + "/versions";
  }

  @Override
  public ParsedSchema named(String subject, SchemaPrefix prefix) {
    return fetch(RegisteredSchemas.path(prefix, subject)).schema();
  }

  @Override
  public Version latest(String subject) {
    return fetch(versionsPath(subject) + "/latest");
  }

  @Override
  public List<Version> versions(String subject) {
    Map<Integer, Version> known = new HashMap<>();
    listed.get(subject, List::of).forEach(version -> known.put(version.number(), version));
    List<Version> versions = new ArrayList<>();
    // Numbers are used again after a permanent deletion, so one known version is compared first.
    boolean isSameHistory = false;
    for (int number : numbers(subject)) {
      Version before = known.get(number);
      try {
        Version version =
            isSameHistory && before != null ? before : fetch(versionsPath(subject) + "/" + number);
        isSameHistory |= before != null && before.id() == version.id();
        versions.add(version);
      } catch (StreamException e) {
        if (e.code() != ErrorCode.NOT_FOUND && (versions.isEmpty() || !isUnusable(e))) {
          throw e;
        }
        LOG.warn("version {} of {} is not used: {}", number, subject, e.getMessage());
      }
    }
    listed.put(subject, List.copyOf(versions));
    return versions;
  }

  /** Whether the registry has answered, and this client cannot have or parse the schema. */
  static boolean isUnusable(StreamException failure) {
    return failure.code() == ErrorCode.NOT_FOUND
        || failure.code() == ErrorCode.TOPIC_AUTHORIZATION_FAILED
        || failure.code() == ErrorCode.CODEC_UNAVAILABLE
        || failure.getCause() instanceof InvalidSchemaException;
  }

  private List<Integer> numbers(String subject) {
    try {
      return new JsonArray(get(versionsPath(subject)))
          .stream().map(Integer.class::cast).sorted(Comparator.reverseOrder()).toList();
    } catch (RuntimeException e) {
      StreamException failure = ClientExceptions.of(e);
      if (failure.code() == ErrorCode.NOT_FOUND) {
        return List.of();
      }
      throw failure;
    }
  }

  private String get(String path) {
    try {
      return registry.get(path);
    } catch (InterruptedException e) {
      throw interrupted(path, e);
    }
  }

  private Version fetch(String path) {
    try {
      String answer = registry.get(path);
      JsonObject json = new JsonObject(answer);
      return new Version(
          json.getInteger("version", 0),
          json.getInteger("id", 0),
          RegisteredSchemas.parse(answer, registry));
    } catch (InterruptedException e) {
      throw interrupted(path, e);
    } catch (InvalidSchemaException | RuntimeException e) {
      throw ClientExceptions.of(e);
    } catch (NoClassDefFoundError e) {
      throw new StreamException(
          ErrorCode.CODEC_UNAVAILABLE,
          "a library for the schema's format is missing: add the optional dependencies of millrace-client, or use millrace-client-shaded",
          e);
    }
  }

  private static StreamException interrupted(String path, InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new StreamException(
        ErrorCode.CLOSED, "interrupted while fetching the schema " + path, cause);
  }
}
