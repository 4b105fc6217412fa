package io.millrace.bus.wire;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A converter between values of a type and Avro's binary form; {@link ShapeFactory} creates them.
 *
 * <p>Threading: any thread.
 */
interface RecordShape {
  void write(Object value, WireOutput out);

  /**
   * @throws IOException if the bytes are not what {@link #write} writes
   * @throws RuntimeException if a value is invalid
   */
  Object read(WireInput in) throws IOException;

  /**
   * The converter of a record.
   *
   * @param accessors of the components, in the order in which they are sent
   * @param indexes the index of each among the constructor's parameters
   */
  record ProductShape(
      Constructor<?> constructor,
      List<Method> accessors,
      List<RecordShape> shapes,
      List<Integer> indexes)
      implements RecordShape {
    public ProductShape {
      // Spares each call the check of its caller.
      constructor.setAccessible(true);
      accessors.forEach(accessor -> accessor.setAccessible(true));
    }

    @Override
    public void write(Object value, WireOutput out) {
      try {
        for (int i = 0; i < shapes.size(); i++) {
          shapes.get(i).write(accessors.get(i).invoke(value), out);
        }
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public Object read(WireInput in) throws IOException {
      Object[] components = new Object[shapes.size()];
      for (int i = 0; i < components.length; i++) {
        components[indexes.get(i)] = shapes.get(i).read(in);
      }
      try {
        return constructor.newInstance(components);
      } catch (ReflectiveOperationException e) {
        throw WireFormatError.of(
            "invalid %s: %s"
                .formatted(constructor.getDeclaringClass().getSimpleName(), e.getCause()));
      }
    }
  }

  /** The converter of one of several records, which is preceded by its number. */
  record SumShape(List<Class<?>> types, List<RecordShape> shapes) implements RecordShape {
    @Override
    public void write(Object value, WireOutput out) {
      int number = types.indexOf(value.getClass());
      if (number < 0) {
        throw new IllegalStateException("no schema has a " + value.getClass().getSimpleName());
      }
      out.writeInt(number);
      shapes.get(number).write(value, out);
    }

    @Override
    public Object read(WireInput in) throws IOException {
      int number = in.readInt();
      if (number < 0 || number >= shapes.size()) {
        throw WireFormatError.of(
            "unknown record number %s, expected less than %s".formatted(number, shapes.size()));
      }
      return shapes.get(number).read(in);
    }
  }

  /** The converter of an {@link Optional} or nullable value, written as a union with null. */
  record OptionalShape(RecordShape shape, boolean isNullable) implements RecordShape {
    @Override
    public void write(@Nullable Object value, WireOutput out) {
      Object present = value instanceof Optional<?> optional ? optional.orElse(null) : value;
      out.writeInt(present == null ? 0 : 1);
      if (present != null) {
        shape.write(present, out);
      }
    }

    @Override
    @SuppressWarnings("NullAway") // A nullable component gets null.
    public Object read(WireInput in) throws IOException {
      Object present = in.readInt() == 0 ? null : shape.read(in);
      return isNullable ? present : Optional.ofNullable(present);
    }
  }

  /** The converter of a list or set. */
  record ListShape(RecordShape shape, boolean isSet) implements RecordShape {
    @Override
    public void write(Object value, WireOutput out) {
      out.writeItems((Collection<?>) value, item -> shape.write(item, out));
    }

    @Override
    public Object read(WireInput in) throws IOException {
      Collection<Object> all = isSet ? new LinkedHashSet<>() : new ArrayList<>();
      in.readItems(() -> all.add(shape.read(in)));
      return isSet ? all : List.copyOf(all);
    }
  }

  /** The converter of a map, written as a list of keys and values. */
  record MapShape(RecordShape key, RecordShape value) implements RecordShape {
    @Override
    public void write(Object map, WireOutput out) {
      out.writeItems(
          ((Map<?, ?>) map).entrySet(),
          entry -> {
            key.write(entry.getKey(), out);
            value.write(entry.getValue(), out);
          });
    }

    @Override
    public Object read(WireInput in) throws IOException {
      Map<Object, Object> all = new LinkedHashMap<>();
      in.readItems(() -> all.put(key.read(in), value.read(in)));
      return all;
    }
  }
}
