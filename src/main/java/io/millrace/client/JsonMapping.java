package io.millrace.client;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.core.TreeNode;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.RecordHeader;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The mapping between objects and JSON behind {@link Serde#json} and its typed variant. */
final class JsonMapping {
  private static final Logger LOG = LoggerFactory.getLogger(Serde.class);
  private static final JsonMapping PLAIN =
      new JsonMapping(new OwnAnnotations(), JsonMapping::refuseUntyped);
  private static final JsonMapping TYPED =
      new JsonMapping(
          AnnotationIntrospector.pair(new OwnAnnotations(), new SealedTypes()),
          JsonMapping::refuse);

  private final JsonMapper mapper;

  /** The classes that were searched for lost types; serdes are often created for each record. */
  private final ClassValue<Boolean> checked;

  private JsonMapping(AnnotationIntrospector rules, Consumer<Class<?>> whenTypeIsLost) {
    LostTypes lostTypes = new LostTypes(whenTypeIsLost);
    JsonMapper built =
        JsonMapper.builder()
            // A producer may add a field before its consumers know it.
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .annotationIntrospector(rules)
            .addModule(times())
            .addModule(new Jdk8Module())
            .addModule(new VertxJsonModule())
            .addModule(new SimpleModule("lost types").setSerializerModifier(lostTypes))
            .build();
    this.mapper = built;
    this.checked =
        new ClassValue<>() {
          @Override
          protected Boolean computeValue(Class<?> type) {
            lostTypes.check(built.getSerializationConfig(), built.constructType(type));
            return true;
          }
        };
  }

  static <T> Serde<T> of(Class<T> type) {
    return PLAIN.serde(type);
  }

  static <T> Serde<T> withType(Class<T> type) {
    return TYPED.serde(type);
  }

  private <T> Serde<T> serde(Class<T> type) {
    return new OfClass<>(this, type);
  }

  /** The serde of one class, which a schema registry can ask about that class. */
  record OfClass<T>(JsonMapping mapping, Class<T> type) implements Serde<T> {
    /** Classes that refer to each other have more paths than are worth a look. */
    private static final int MAX_FIELDS = 1_000;

    @Override
    public byte[] serialize(String topic, T value) throws IOException {
      return mapping.write(type, value);
    }

    @Override
    public T deserialize(String topic, List<RecordHeader> headers, byte[] bytes)
        throws IOException {
      return mapping.mapper.readValue(bytes, type);
    }

    /** The paths of the fields that reading sets, also in nested classes and their lists. */
    List<List<String>> fields() {
      List<List<String>> found = new ArrayList<>();
      try {
        addFields(mapping.mapper.constructType(type), List.of(), new HashSet<>(), found);
      } catch (IllegalArgumentException e) {
        // A class with a deserializer of its own need not be a valid bean.
        LOG.debug("not all fields of {} are known", type.getName(), e);
      }
      return found;
    }

    private void addFields(
        JavaType of, List<String> path, Set<JavaType> outer, List<List<String>> found) {
      Class<?> raw = of.getRawClass();
      if (of.isArrayType() || of.isCollectionLikeType()) {
        addFields(of.getContentType(), path, outer, found);
      } else if (raw == Optional.class) {
        addFields(of.containedTypeOrUnknown(0), path, outer, found);
      } else if (isBean(raw) && found.size() < MAX_FIELDS && outer.add(of)) {
        DeserializationConfig config = mapping.mapper.getDeserializationConfig();
        for (BeanPropertyDefinition field : config.introspect(of).findProperties()) {
          if (field.couldDeserialize()) {
            List<String> inner = Stream.concat(path.stream(), Stream.of(field.getName())).toList();
            found.add(inner);
            addFields(field.getPrimaryType(), inner, outer, found);
          }
        }
        outer.remove(of);
      }
    }

    private static boolean isBean(Class<?> type) {
      return !type.getPackageName().startsWith("java.")
          && !type.isEnum()
          && !TreeNode.class.isAssignableFrom(type)
          && !VertxJsonModule.maps(type);
    }
  }

  private byte[] write(Class<?> type, Object value) throws IOException {
    var _ = checked.get(type);
    try {
      return mapper.writeValueAsBytes(value);
    } catch (JsonMappingException e) {
      if (e.getCause() instanceof StreamException refusal) {
        throw refusal;
      }
      throw e;
    }
  }

  private static void refuseUntyped(Class<?> declared) {
    throw new StreamException(
        ErrorCode.INVALID_CONFIG,
        "Serde.json would write %s without the class of its value, so it could not be read again; %suse Serde.jsonWithType, or give your own mapper to Serde.of"
            .formatted(declared.getName(), declared.isSealed() ? "" : "seal it and "));
  }

  private static void refuse(Class<?> declared) {
    throw new StreamException(
        ErrorCode.INVALID_CONFIG,
        "%s could not be read again; seal it, or give your own mapper to Serde.of"
            .formatted(declared.getName()));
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
    addAsText(module, OffsetTime.class, OffsetTime::parse);
    addAsText(module, Period.class, Period::parse);
    addAsText(module, Year.class, Year::parse);
    addAsText(module, YearMonth.class, YearMonth::parse);
    addAsText(module, MonthDay.class, MonthDay::parse);
    addAsText(module, ZoneId.class, ZoneId::of);
    addAsText(module, ZoneOffset.class, ZoneOffset::of);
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
