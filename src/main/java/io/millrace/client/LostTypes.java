package io.millrace.client;

import com.fasterxml.jackson.core.TreeNode;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import java.util.List;
import java.util.function.Consumer;

/**
 * The search for declared types whose values are written without their class, and so cannot be read
 * again. Jackson calls it once for each class whose fields it writes.
 */
final class LostTypes extends BeanSerializerModifier {
  private static final long serialVersionUID = 1L;

  private final transient Consumer<Class<?>> whenFound;

  LostTypes(Consumer<Class<?>> whenFound) {
    this.whenFound = whenFound;
  }

  @Override
  public List<BeanPropertyWriter> changeProperties(
      SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> fields) {
    for (BeanPropertyWriter field : fields) {
      // A field with Jackson's annotations is written as its author has decided.
      if (field.getTypeSerializer() == null && !field.hasSerializer()) {
        check(config, field.getType());
      }
    }
    return fields;
  }

  /** Checks a type, and the element types of a collection, map, array or Optional. */
  void check(SerializationConfig config, JavaType type) {
    Class<?> declared = type.getRawClass();
    if (type.getTypeHandler() != null) {
      return;
    } else if (type.isContainerType()) {
      check(config, type.getContentType());
    } else if (declared.getName().startsWith("java.")) {
      type.getBindings().getTypeParameters().forEach(element -> check(config, element));
    } else if ((SealedTypes.isSealed(declared) || !(type.isConcrete() || type.isEnumType()))
        && !isMapped(config, type)) {
      whenFound.accept(declared);
    }
  }

  private static boolean isMapped(SerializationConfig config, JavaType type) {
    AnnotationIntrospector rules = config.getAnnotationIntrospector();
    AnnotatedClass annotated = config.introspectClassAnnotations(type).getClassInfo();
    return TreeNode.class.isAssignableFrom(type.getRawClass())
        || VertxJsonModule.maps(type.getRawClass())
        || rules.findTypeResolver(config, annotated, type) != null
        || annotated.hasAnnotation(JsonDeserialize.class);
  }
}
