package io.millrace.client;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of {@code Optional} and its numeric kinds: the value, or null. Jackson's own module
 * would be one more dependency of every application.
 */
final class OptionalModule extends SimpleModule {
  private static final long serialVersionUID = 1L;

  OptionalModule() {
    super("optionals");
    addSerializer(Optional.class, new Writer<>(one -> ((Optional<?>) one).orElse(null)));
    addSerializer(OptionalInt.class, new Writer<>(one -> one.isEmpty() ? null : one.getAsInt()));
    addSerializer(OptionalLong.class, new Writer<>(one -> one.isEmpty() ? null : one.getAsLong()));
    addSerializer(
        OptionalDouble.class, new Writer<>(one -> one.isEmpty() ? null : one.getAsDouble()));
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    context.addDeserializers(
        new Deserializers.Base() {
          @Override
          public @Nullable JsonDeserializer<?> findBeanDeserializer(
              JavaType type, DeserializationConfig config, BeanDescription bean) {
            return readerOf(type, config);
          }
        });
  }

  private static @Nullable Reader<?> readerOf(JavaType type, DeserializationConfig config) {
    if (type.hasRawClass(Optional.class)) {
      return new Reader<>(type.containedTypeOrUnknown(0), Optional::ofNullable, Optional.empty());
    } else if (type.hasRawClass(OptionalInt.class)) {
      return new Reader<Integer>(
          config.constructType(int.class), OptionalInt::of, OptionalInt.empty());
    } else if (type.hasRawClass(OptionalLong.class)) {
      return new Reader<Long>(
          config.constructType(long.class), OptionalLong::of, OptionalLong.empty());
    } else if (type.hasRawClass(OptionalDouble.class)) {
      return new Reader<Double>(
          config.constructType(double.class), OptionalDouble::of, OptionalDouble.empty());
    }
    return null;
  }

  private static final class Writer<T> extends JsonSerializer<T> {
    private final Function<T, @Nullable Object> content;

    Writer(Function<T, @Nullable Object> content) {
      this.content = content;
    }

    @Override
    public void serialize(T optional, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      provider.defaultSerializeValue(content.apply(optional), out);
    }
  }

  private static final class Reader<T> extends JsonDeserializer<Object> {
    private final JavaType content;
    private final Function<T, Object> present;
    private final Object empty;

    Reader(JavaType content, Function<T, Object> present, Object empty) {
      this.content = content;
      this.present = present;
      this.empty = empty;
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
      return present.apply(context.readValue(in, content));
    }

    @Override
    public Object getNullValue(DeserializationContext context) {
      return empty;
    }
  }
}
