package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.schema.format.RegisteredSchemas;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** A registry whose subjects all have the same versions. The id of each is its number. */
public final class FakeRegistry implements RegisteredSchemas.Registry {
  final Set<Integer> deleted = new HashSet<>();
  String format = "AVRO";
  boolean isDown;
  int requests;
  private final List<String> versions = new ArrayList<>();

  public FakeRegistry(String... schemas) {
    Arrays.stream(schemas).forEach(this::add);
  }

  /** Adds a version, in which single quotes stand for double ones. */
  void add(String schema) {
    versions.add(schema.replace('\'', '"'));
  }

  String version(int number) {
    return versions.get(number - 1);
  }

  public <T> Serde<T> values(Class<T> type) {
    return values(Serde.json(type), null);
  }

  public <T> Serde<T> values(Serde<T> json, String schema) {
    return new Subjects(new RegistrySchemas(this), false).serde(json, schema);
  }

  @Override
  public String get(String path) {
    requests++;
    if (isDown) {
      throw new StreamException(ErrorCode.CONNECTION_LOST, "it is down");
    }
    List<Integer> live =
        IntStream.rangeClosed(1, versions.size())
            .boxed()
            .filter(one -> !deleted.contains(one))
            .toList();
    String last = path.replaceAll(".*/|\\?.*", "");
    if (last.equals("versions")) {
      return live.toString();
    }
    int number = last.equals("latest") ? live.get(live.size() - 1) : Integer.parseInt(last);
    if (number < 1 || number > versions.size()) {
      throw new StreamException(ErrorCode.NOT_FOUND, path);
    }
    return JsonObject.of(
            "id", number, "version", number, "schemaType", format, "schema", version(number))
        .encode();
  }
}
