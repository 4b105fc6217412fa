package io.millrace.bus.wire;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The factory of converters. A message is what its Avro schema says: each field is filled by the
 * record component of its name. A component that is a record itself fills a field of a record type,
 * or else several fields, each by one of its own components. A schema and a record that do not fit
 * each other are refused.
 */
final class ShapeFactory {
  private ShapeFactory() {}

  /**
   * The converter of a message.
   *
   * @throws IllegalStateException if a field has no component, or a component has no field and the
   *     record no constructor without it
   */
  static RecordShape message(Schema schema, Class<?> type) {
    return whole(type, schema);
  }

  /** The converter of a value that fills all fields of a record, or is one item. */
  private static RecordShape whole(Type type, Schema schema) {
    SchemaFields fields = new SchemaFields(schema);
    RecordShape shape = part(type, fields);
    fields.requireEnd();
    return shape;
  }

  /** The converter of a value that fills the next fields. */
  private static RecordShape part(Type type, SchemaFields fields) {
    RecordShape scalar = ScalarShapes.next(type, fields);
    if (scalar != null) {
      return scalar;
    } else if (type instanceof Class<?> raw && raw.isRecord()) {
      return record(raw, fields);
    }
    Schema schema = fields.next();
    if (type instanceof ParameterizedType generic) {
      Class<?> raw = (Class<?>) generic.getRawType();
      return raw.isSealed() ? union(raw, schema) : container(generic, schema);
    } else if (type instanceof Class<?> raw && raw.isSealed()) {
      return union(raw, schema);
    }
    throw new IllegalStateException(type + " cannot be sent as " + schema);
  }

  private static RecordShape container(ParameterizedType type, Schema schema) {
    Class<?> raw = (Class<?>) type.getRawType();
    Type[] of = type.getActualTypeArguments();
    if (raw == Optional.class) {
      return new RecordShape.OptionalShape(whole(of[0], present(schema)), false);
    } else if (raw == List.class || raw == Set.class) {
      return new RecordShape.ListShape(whole(of[0], schema.getElementType()), raw == Set.class);
    } else if (raw == Map.class) {
      return map(of[0], of[1], schema);
    }
    return whole(raw, schema); // The type parameter is only a tag for the response type.
  }

  /** The converter of an Avro map, or an array of records with the fields of keys and values. */
  private static RecordShape map(Type key, Type value, Schema schema) {
    if (schema.getType() == Schema.Type.MAP) {
      Schema text = Schema.create(Schema.Type.STRING);
      return new RecordShape.MapShape(whole(key, text), whole(value, schema.getValueType()));
    }
    SchemaFields fields = new SchemaFields(schema.getElementType());
    RecordShape shape = new RecordShape.MapShape(nested(key, fields), nested(value, fields));
    fields.requireEnd();
    return shape;
  }

  /** The schema that a value has when it is not absent. */
  private static Schema present(Schema schema) {
    if (schema.isUnion() && schema.getTypes().get(0).getType() == Schema.Type.NULL) {
      return schema.getTypes().get(1);
    }
    throw new IllegalStateException("a value that may be absent cannot be sent as " + schema);
  }

  /**
   * The converter of a sealed interface. A branch of the union has the name of its record, either
   * after that of the interface or before "Ask" or "Answer".
   */
  private static RecordShape union(Class<?> sealed, Schema schema) {
    List<Class<?>> types = new ArrayList<>();
    List<RecordShape> shapes = new ArrayList<>();
    for (Schema one : schema.getTypes()) {
      String name = one.getName().replaceFirst("^" + sealed.getSimpleName() + "|(Ask|Answer)$", "");
      Class<?> type =
          Arrays.stream(sealed.getPermittedSubclasses())
              .filter(permitted -> permitted.getSimpleName().equals(name))
              .findFirst()
              .orElseThrow(() -> new IllegalStateException(sealed + " has no record " + name));
      types.add(type);
      shapes.add(message(one, type));
    }
    return new RecordShape.SumShape(types, shapes);
  }

  /** The converter of a record whose components fill the next fields. */
  private static RecordShape record(Class<?> type, SchemaFields fields) {
    RecordComponent[] components = type.getRecordComponents();
    List<Integer> sent = new ArrayList<>();
    List<RecordShape> shapes = new ArrayList<>();
    for (int i = next(components, sent, fields); i >= 0; i = next(components, sent, fields)) {
      sent.add(i);
      shapes.add(component(components[i], fields));
    }
    return product(type, sent, shapes);
  }

  /** The index of the component that fills the next field; -1 if none does. */
  private static int next(RecordComponent[] components, List<Integer> sent, SchemaFields fields) {
    for (int i = 0; i < components.length; i++) {
      if (!sent.contains(i) && isNext(components[i], fields)) {
        return i;
      }
    }
    return -1;
  }

  private static boolean isNext(RecordComponent component, SchemaFields fields) {
    return fields.isNext(component.getName())
        || (component.getType().isRecord()
            && Arrays.stream(component.getType().getRecordComponents())
                .anyMatch(part -> isNext(part, fields)));
  }

  private static RecordShape component(RecordComponent component, SchemaFields fields) {
    Type type = component.getGenericType();
    if (component.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
      return new RecordShape.OptionalShape(whole(type, present(fields.next())), true);
    }
    return nested(type, fields);
  }

  /** As {@link #part}, but a field of a record type takes the whole value. */
  private static RecordShape nested(Type type, SchemaFields fields) {
    return fields.isRecordNext() ? whole(type, fields.next()) : part(type, fields);
  }

  private static RecordShape product(Class<?> type, List<Integer> sent, List<RecordShape> shapes) {
    RecordComponent[] components = type.getRecordComponents();
    List<Integer> parameters = sent.stream().sorted().toList();
    Class<?>[] types =
        parameters.stream().map(i -> components[i].getType()).toArray(Class<?>[]::new);
    try {
      return new RecordShape.ProductShape(
          type.getDeclaredConstructor(types),
          sent.stream().map(i -> components[i].getAccessor()).toList(),
          shapes,
          sent.stream().map(parameters::indexOf).toList());
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(type + " has a component that fills no field", e);
    }
  }
}
