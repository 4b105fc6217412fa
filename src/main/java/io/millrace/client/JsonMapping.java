package io.millrace.client;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.lang.annotation.Annotation;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.function.Function;

/** The mapping between objects and JSON behind {@link Serde#json}. */
final class JsonMapping {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          // A producer may add a field before its consumers know it.
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .annotationIntrospector(new OwnAnnotations())
          .addModule(times())
          .build();

  private JsonMapping() {}

  static <T> Serde<T> of(Class<T> type) {
    return Serde.of(MAPPER::writeValueAsBytes, bytes -> MAPPER.readValue(bytes, type));
  }

  private static SimpleModule times() {
    SimpleModule module = new SimpleModule("times");
    addAsText(module, Instant.class, Instant::parse);
    addAsText(module, LocalDate.class, LocalDate::parse);
    addAsText(module, LocalTime.class, LocalTime::parse);
    addAsText(module, LocalDateTime.class, LocalDateTime::parse);
    addAsText(module, OffsetDateTime.class, OffsetDateTime::parse);
    addAsText(module, ZonedDateTime.class, ZonedDateTime::parse);
    addAsText(module, Duration.class, Duration::parse);
    return module;
  }

  private static <T> void addAsText(
      SimpleModule module, Class<T> type, Function<String, T> parser) {
    module.addSerializer(type, ToStringSerializer.instance);
    module.addDeserializer(
        type,
        new FromStringDeserializer<T>(type) {
          @Override
          protected T _deserialize(String text, DeserializationContext context) {
            return parser.apply(text);
          }
        });
  }

  /**
   * A guard for the shaded client, whose Jackson does not know the application's annotations. It
   * would otherwise publish a field that is marked as ignored.
   */
  private static final class OwnAnnotations extends JacksonAnnotationIntrospector {
    @Override
    public boolean isAnnotationBundle(Annotation annotation) {
      Class<?> type = annotation.annotationType();
      if (type.getName().contains(".jackson.")
          && type.getSimpleName().startsWith("Json")
          && !type.isAnnotationPresent(JacksonAnnotation.class)) {
        throw new StreamException(
            ErrorCode.INVALID_CONFIG,
            "Serde.json of the shaded client cannot follow @%s; give your own mapper to Serde.of"
                .formatted(type.getSimpleName()));
      }
      return super.isAnnotationBundle(annotation);
    }
  }
}
