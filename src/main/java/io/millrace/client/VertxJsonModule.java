package io.millrace.client;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.Serializers;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of Vert.x's {@code JsonObject}, {@code JsonArray} and {@code Buffer}, as Vert.x
 * writes it. Vert.x's own module would change the form of every {@code byte[]}, and in the shaded
 * client it would not know the application's classes. This one finds them by name.
 *
 * <p>Releases up to 0.7.0 wrote the first two as beans: {@code {"map":{"a":1},"empty":false}} and
 * {@code {"list":[],"empty":true}}. Exactly those shapes are unwrapped.
 */
final class VertxJsonModule extends SimpleModule {
  private static final long serialVersionUID = 1L;

  private enum Kind {
    OBJECT(".vertx.core.json.JsonObject", "getMap"),
    ARRAY(".vertx.core.json.JsonArray", "getList"),
    BUFFER(".vertx.core.buffer.Buffer", "getBytes");

    private final String nameSuffix;
    private final String getter;

    Kind(String nameSuffix, String getter) {
      this.nameSuffix = nameSuffix;
      this.getter = getter;
    }
  }

  /** One of Vert.x's types, with the method that returns its content. */
  private record VertxType(Kind kind, Method content) {}

  VertxJsonModule() {
    super("Vert.x types");
  }

  static boolean maps(Class<?> type) {
    return find(type) != null;
  }

  private static @Nullable VertxType find(Class<?> type) {
    for (Class<?> parent : ClassUtil.findRawSuperTypes(type, null, true)) {
      for (Kind kind : Kind.values()) {
        if (parent.getName().endsWith(kind.nameSuffix)) {
          try {
            return new VertxType(kind, parent.getMethod(kind.getter));
          } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(parent.getName() + " lacks " + kind.getter, e);
          }
        }
      }
    }
    return null;
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    context.addSerializers(
        new Serializers.Base() {
          @Override
          public @Nullable JsonSerializer<?> findSerializer(
              SerializationConfig config, JavaType type, BeanDescription bean) {
            VertxType found = find(type.getRawClass());
            return found == null ? null : new Writer(found.content());
          }
        });
    context.addDeserializers(
        new Deserializers.Base() {
          @Override
          public @Nullable JsonDeserializer<?> findBeanDeserializer(
              JavaType type, DeserializationConfig config, BeanDescription bean) {
            VertxType found = find(type.getRawClass());
            return found == null ? null : new Reader(type.getRawClass(), found);
          }
        });
  }

  /** A copy of a map or list with each member changed; any other value as it is. */
  private static @Nullable Object withMembers(
      @Nullable Object value, UnaryOperator<@Nullable Object> change) {
    if (value instanceof Map<?, ?> map) {
      Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
      map.forEach((name, member) -> copy.put(name, change.apply(member)));
      return copy;
    } else if (value instanceof List<?> list) {
      List<@Nullable Object> copy = new ArrayList<>();
      list.forEach(item -> copy.add(change.apply(item)));
      return copy;
    }
    return value;
  }

  private static final class Writer extends JsonSerializer<Object> {
    private final Method content;

    Writer(Method content) {
      this.content = content;
    }

    @Override
    public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      try {
        provider.defaultSerializeValue(withBytesAsText(content.invoke(value)), out);
      } catch (ReflectiveOperationException e) {
        provider.reportBadDefinition(value.getClass(), "its content cannot be read", e);
      }
    }

    /** Vert.x's {@code getBinary} reads only the URL alphabet of base64. */
    private static @Nullable Object withBytesAsText(@Nullable Object value) {
      return value instanceof byte[] bytes
          ? Base64.getUrlEncoder().withoutPadding().encodeToString(bytes)
          : withMembers(value, Writer::withBytesAsText);
    }
  }

  private static final class Reader extends JsonDeserializer<Object> {
    private final Class<?> declared;
    private final VertxType type;

    Reader(Class<?> declared, VertxType type) {
      this.declared = declared;
      this.type = type;
    }

    @Override
    @SuppressWarnings("unchecked") // Both containers take any object.
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
      Object read = context.readValue(in, Object.class);
      Object wrapped = wrappedIn(read);
      boolean isOld = type.kind() == Kind.OBJECT ? wrapped instanceof Map : wrapped instanceof List;
      Object json = isOld ? unwrapped(read) : read;
      try {
        if (type.kind() == Kind.BUFFER && json instanceof String text) {
          byte[] bytes = Base64.getUrlDecoder().decode(text.replace('+', '-').replace('/', '_'));
          return declared.getMethod("buffer", byte[].class).invoke(null, bytes);
        } else if (type.kind() == Kind.OBJECT && json instanceof Map<?, ?> members) {
          Object object = declared.getConstructor().newInstance();
          ((Map<Object, Object>) type.content().invoke(object)).putAll(members);
          return object;
        } else if (type.kind() == Kind.ARRAY && json instanceof List<?> items) {
          Object array = declared.getConstructor().newInstance();
          ((List<Object>) type.content().invoke(array)).addAll(items);
          return array;
        }
      } catch (ReflectiveOperationException e) {
        return context.reportBadDefinition(declared, "it cannot be created: " + e);
      }
      return context.reportInputMismatch(declared, "expected a %s", declared.getSimpleName());
    }

    /** Objects and arrays inside one of the old shape have that shape too. */
    private static @Nullable Object unwrapped(@Nullable Object json) {
      Object wrapped = wrappedIn(json);
      return withMembers(wrapped == null ? json : wrapped, Reader::unwrapped);
    }

    /** The content of a value of the old shape; null for any other value. */
    private static @Nullable Object wrappedIn(@Nullable Object json) {
      if (json instanceof Map<?, ?> bean
          && bean.size() == 2
          && bean.get("empty") instanceof Boolean isEmpty) {
        if (bean.get("map") instanceof Map<?, ?> map && map.isEmpty() == isEmpty) {
          return map;
        } else if (bean.get("list") instanceof List<?> list && list.isEmpty() == isEmpty) {
          return list;
        }
      }
      return null;
    }
  }
}
