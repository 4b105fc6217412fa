package io.millrace.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/**
 * A number in a value that is an implausible time in its Avro type, and a plausible one in another
 * unit. Timestamps and dates are plausible from 1980 to 2200, and times of day within 24 hours.
 *
 * @param path the fields that lead to it; arrays, maps and unions add no step
 */
record UnlikelyTime(List<Schema.Field> path, Schema type, long number) {
  /** Further fields of one value are not checked, so that a recursive schema costs little. */
  private static final int MAX_PER_VALUE = 1_000;

  private static final Pattern COUNT = Pattern.compile("-?[0-9]{1,19}");
  private static final long SECONDS_PER_DAY = 86_400;

  private static final List<Schema> SINCE_1970 =
      List.of(
          LogicalTypes.date().addToSchema(Schema.create(Schema.Type.INT)),
          ofLong(LogicalTypes.timestampMillis()),
          ofLong(LogicalTypes.timestampMicros()),
          ofLong(LogicalTypes.timestampNanos()));

  private static final List<Schema> SINCE_MIDNIGHT = List.of(ofLong(LogicalTypes.timeMicros()));

  /** A place in a schema, with the unit in which its number is plausible. */
  record Key(List<String> names, String likelyType) {}

  private static Schema ofLong(LogicalType logical) {
    return logical.addToSchema(Schema.create(Schema.Type.LONG));
  }

  /** Adds the unlikely times of a value, which fits its schema. */
  static void collect(Schema schema, JsonNode json, Map<Key, UnlikelyTime> found) {
    collect(schema, json, new ArrayList<>(), found);
  }

  private static void collect(
      Schema type, JsonNode json, List<Schema.Field> path, Map<Key, UnlikelyTime> found) {
    if (json.isNull() || json.isMissingNode() || found.size() >= MAX_PER_VALUE) {
      return;
    }
    switch (type.getType()) {
      case RECORD -> {
        for (Schema.Field field : type.getFields()) {
          path.add(field);
          collect(field.schema(), json.path(field.name()), path, found);
          path.remove(path.size() - 1);
        }
      }
      case ARRAY -> json.forEach(item -> collect(type.getElementType(), item, path, found));
      case MAP -> json.forEach(member -> collect(type.getValueType(), member, path, found));
      case UNION -> {
        List<Schema> branches = type.getTypes();
        if (AvroResolver.isBare(type)) {
          collect(branches.get(branches.get(0).isNullable() ? 1 : 0), json, path, found);
        } else {
          String name = json.fieldNames().next();
          collect(branches.get(type.getIndexNamed(name)), json.get(name), path, found);
        }
      }
      case INT, LONG -> {
        if (isTime(type) && isCount(type, json)) {
          add(type, json.isNumber() ? json.longValue() : json.asLong(), path, found);
        }
      }
      default -> {}
    }
  }

  /** The digits in a text are a date such as 20260131, and in other types a number of units. */
  private static boolean isCount(Schema type, JsonNode json) {
    return json.isNumber() || (!isDate(type) && COUNT.matcher(json.asText()).matches());
  }

  private static void add(
      Schema type, long number, List<Schema.Field> path, Map<Key, UnlikelyTime> found) {
    if (isPlausible(type, number)) {
      return;
    }
    for (Schema other : isTimeOfDay(type) ? SINCE_MIDNIGHT : SINCE_1970) {
      if (isPlausible(other, number)) {
        found.computeIfAbsent(
            new Key(path.stream().map(Schema.Field::name).toList(), LogicalChange.nameOf(other)),
            first -> new UnlikelyTime(List.copyOf(path), type, number));
      }
    }
  }

  private static boolean isDate(Schema type) {
    return type.getLogicalType() instanceof LogicalTypes.Date;
  }

  private static boolean isTimeOfDay(Schema type) {
    return type.getLogicalType() instanceof LogicalTypes.TimeMillis
        || type.getLogicalType() instanceof LogicalTypes.TimeMicros;
  }

  private static boolean isTime(Schema type) {
    return type.getLogicalType() != null && (isDate(type) || AvroScalars.timeOf(type) != null);
  }

  private static boolean isPlausible(Schema type, long number) {
    IsoTime time = AvroScalars.timeOf(type);
    return time == null
        ? number == (int) number && IsoTime.isLikely(number * SECONDS_PER_DAY)
        : time.isPlausible(number);
  }

  /** The type of the same field in another version, if the number is a plausible time in it. */
  Optional<Schema> plausibleIn(Schema version) {
    Stream<Schema> types = leaves(version);
    for (Schema.Field step : path) {
      types =
          types
              .filter(one -> one.getType() == Schema.Type.RECORD)
              .flatMap(
                  one ->
                      Stream.concat(Stream.of(step.name()), step.aliases().stream())
                          .flatMap(name -> Stream.ofNullable(one.getField(name))))
              .flatMap(field -> leaves(field.schema()))
              .filter(Collections.<Schema>newSetFromMap(new IdentityHashMap<>())::add)
              .toList()
              .stream();
    }
    return types
        .filter(one -> isTime(one) && isTimeOfDay(one) == isTimeOfDay(type))
        .filter(one -> isPlausible(one, number))
        .findFirst();
  }

  /** The types that remain without arrays, maps and unions. */
  private static Stream<Schema> leaves(Schema type) {
    return switch (type.getType()) {
      case ARRAY -> leaves(type.getElementType());
      case MAP -> leaves(type.getValueType());
      case UNION -> type.getTypes().stream().flatMap(UnlikelyTime::leaves);
      default -> Stream.of(type);
    };
  }

  /** The time that the number is in a type. */
  String textIn(Schema unit) {
    IsoTime time = AvroScalars.timeOf(unit);
    return time == null ? IsoTime.ofDay((int) number) : time.text(number);
  }
}
