package io.millrace.client;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DatabindContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.TypeIdResolverBase;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rule of {@link Serde#jsonWithType}: a value of a sealed hierarchy has the simple name of its
 * class in the field {@code @type}. A name is looked up only among the permitted subclasses, so a
 * record cannot make the reader load a class.
 */
final class SealedTypes extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1L;

  @Override
  public @Nullable TypeResolverBuilder<?> findTypeResolver(
      MapperConfig<?> config, AnnotatedClass annotated, JavaType declared) {
    Class<?> type = declared.getRawClass();
    if (!isSealed(type) && !hasSealedAncestor(type)) {
      return null;
    }
    return new StdTypeResolverBuilder()
        .init(JsonTypeInfo.Id.CUSTOM, new Names(type))
        .inclusion(JsonTypeInfo.As.PROPERTY)
        .typeProperty("@type");
  }

  /** The JDK seals the supertypes of String, and the compiler seals enums with bodies. */
  static boolean isSealed(Class<?> type) {
    return type.isSealed() && !type.isEnum() && !type.getName().startsWith("java.");
  }

  private static boolean hasSealedAncestor(Class<?> type) {
    return parents(type).anyMatch(parent -> isSealed(parent) || hasSealedAncestor(parent));
  }

  private static Stream<Class<?>> parents(Class<?> type) {
    return Stream.concat(Arrays.stream(type.getInterfaces()), Stream.of(type.getSuperclass()))
        .filter(Objects::nonNull);
  }

  /** The names of one type and its permitted subclasses. */
  private static final class Names extends TypeIdResolverBase {
    private static final long serialVersionUID = 1L;

    private final transient Map<String, Class<?>> classes = new HashMap<>();

    Names(Class<?> base) {
      add(base);
    }

    private void add(Class<?> type) {
      Class<?> other = classes.put(type.getSimpleName(), type);
      if (other != null && other != type) {
        throw new StreamException(
            ErrorCode.INVALID_CONFIG,
            "%s and %s would be stored with the same type; rename one"
                .formatted(other.getName(), type.getName()));
      }
      if (isSealed(type)) {
        Arrays.stream(type.getPermittedSubclasses()).forEach(this::add);
      }
    }

    @Override
    public String idFromValue(Object value) {
      Class<?> type =
          value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
      boolean isPermitted = isSealed(type) || parents(type).anyMatch(SealedTypes::isSealed);
      if (!isPermitted || classes.get(type.getSimpleName()) != type) {
        throw new StreamException(
            ErrorCode.INVALID_CONFIG,
            type.getName() + " could not be read again; seal the type that it extends");
      }
      return type.getSimpleName();
    }

    @Override
    public String idFromValueAndType(Object value, Class<?> suggested) {
      return idFromValue(value);
    }

    @Override
    public @Nullable JavaType typeFromId(DatabindContext context, String id) {
      Class<?> type = classes.get(id);
      return type == null ? null : context.constructType(type);
    }

    @Override
    public JsonTypeInfo.Id getMechanism() {
      return JsonTypeInfo.Id.CUSTOM;
    }
  }
}
