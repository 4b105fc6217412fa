package io.millrace.client;

import com.fasterxml.jackson.databind.util.ClassUtil;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.Flushable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.specific.SpecificData;
import org.jspecify.annotations.Nullable;

/**
 * The application's copy of Avro. The shaded client has relocated its own, so this one is called by
 * reflection, and its schemas are plain objects. The plain client takes the same path.
 *
 * <p>Threading: any, also its readers and writers.
 */
final class AvroLibrary {
  private static final String RECORD_INTERFACE = "generic.IndexedRecord";

  /** The buffer of a larger value is not kept for the next one. */
  private static final int MAX_KEPT_BYTES = 64 << 10;

  /** The classes that were added to the trusted ones; guarded by itself. */
  private static final Set<Class<?>> TRUSTED = Collections.newSetFromMap(new WeakHashMap<>());

  private final Class<?> recordInterface;
  private final MethodHandle getSchema;
  private final MethodHandle newEncoder;
  private final MethodHandle write;
  private final MethodHandle newDecoder;
  private final MethodHandle newStreamDecoder;
  private final MethodHandle read;
  private final MethodHandle isEnd;
  private final AtomicReference<@Nullable Output> spare = new AtomicReference<>();

  interface Writer {
    byte[] write(Object value) throws IOException;
  }

  interface Reader {
    Object read(byte[] bytes, int start) throws IOException;
  }

  private record Output(Bytes bytes, Object encoder) {}

  /** A buffer whose content is taken without the locks that cost a small record a fifth more. */
  private static final class Bytes extends ByteArrayOutputStream {
    byte[] takeAfter(byte[] prefix) {
      byte[] all = Arrays.copyOf(prefix, prefix.length + count);
      System.arraycopy(buf, 0, all, prefix.length, count);
      count = 0;
      return all;
    }
  }

  private AvroLibrary(Class<?> recordInterface) {
    this.recordInterface = recordInterface;
    this.getSchema = handle(RECORD_INTERFACE, "getSchema");
    this.newEncoder =
        handle("io.EncoderFactory", "binaryEncoder", OutputStream.class, type("io.BinaryEncoder"))
            .bindTo(callStatic("io.EncoderFactory", "get"));
    this.write = handle("io.DatumWriter", "write", Object.class, type("io.Encoder"));
    this.newDecoder =
        handle(
                "io.DecoderFactory",
                "binaryDecoder",
                byte[].class,
                int.class,
                int.class,
                type("io.BinaryDecoder"))
            .bindTo(callStatic("io.DecoderFactory", "get"));
    this.newStreamDecoder =
        handle(
                "io.DecoderFactory",
                "directBinaryDecoder",
                InputStream.class,
                type("io.BinaryDecoder"))
            .bindTo(callStatic("io.DecoderFactory", "get"));
    this.read = handle("io.DatumReader", "read", Object.class, type("io.Decoder"));
    this.isEnd = handle("io.BinaryDecoder", "isEnd");
  }

  /** The library of a generic or generated record; null for any other class. */
  static @Nullable AvroLibrary of(Class<?> type) {
    return ClassUtil.findRawSuperTypes(type, null, true).stream()
        .filter(parent -> parent.getName().endsWith(".avro." + RECORD_INTERFACE))
        .findFirst()
        .map(AvroLibrary::new)
        .orElse(null);
  }

  boolean isGeneric(Class<?> type) {
    return type.isAssignableFrom(type("generic.GenericData$Record"));
  }

  boolean isGenerated(Class<?> type) {
    return type("specific.SpecificRecord").isAssignableFrom(type)
        && !Modifier.isAbstract(type.getModifiers());
  }

  Object schemaOfClass(Class<?> generated) {
    return call(modelOf(generated), "getSchema", generated);
  }

  Object schemaOf(Object record) throws IOException {
    try {
      return (Object) getSchema.invokeExact(record);
    } catch (Throwable e) {
      throw ofValue(e);
    }
  }

  /** Parses a registered schema, whose names and defaults may be of laxer rules. */
  Object parse(String schema) {
    return call(call(laxParser(), "setValidateDefaults", false), "parse", schema);
  }

  private Object laxParser() {
    Class<?> parser = type("Schema$Parser");
    if (!has("NameValidator")) {
      return call(create(parser), "setValidate", false); // Before Avro 1.12.
    }
    try {
      Class<?> rules = type("NameValidator");
      return parser.getConstructor(rules).newInstance(rules.getField("NO_VALIDATION").get(null));
    } catch (ReflectiveOperationException e) {
      throw unusable(e);
    }
  }

  /** The classes and conversions that the records of a class are made of. */
  private Object modelOf(Class<?> type) {
    if (!isGenerated(type)) {
      return callStatic("generic.GenericData", "get");
    }
    Object own = callStatic("specific.SpecificData", "getForClass", type);
    if (Objects.equals(call(own, "getClassLoader"), type.getClassLoader())) {
      return own;
    }
    // That model loads classes by their names with Avro's loader, which may find other copies.
    try {
      Object model =
          type("specific.SpecificData")
              .getConstructor(ClassLoader.class)
              .newInstance(type.getClassLoader());
      ((Collection<?>) call(own, "getConversions"))
          .forEach(conversion -> call(model, "addLogicalTypeConversion", conversion));
      return model;
    } catch (ReflectiveOperationException e) {
      throw unusable(e);
    }
  }

  /** A model that writes a logical type given as its Java type, as well as in its raw form. */
  private Object convertingModel() {
    Object model = create(type("generic.GenericData"));
    Stream.of(type("Conversions"), type("data.TimeConversions"))
        .flatMap(group -> Arrays.stream(group.getClasses()))
        .filter(type("Conversion")::isAssignableFrom)
        .forEach(conversion -> call(model, "addLogicalTypeConversion", create(conversion)));
    ((Collection<?>) call(callStatic("generic.GenericData", "get"), "getConversions"))
        .forEach(conversion -> call(model, "addLogicalTypeConversion", conversion));
    return model;
  }

  /** A writer of one schema, whose results begin with a prefix. */
  Writer writer(Class<?> type, Object schema, byte[] prefix) {
    Object writer =
        call(isGenerated(type) ? modelOf(type) : convertingModel(), "createDatumWriter", schema);
    return value -> write(writer, prefix, value);
  }

  private byte[] write(Object writer, byte[] prefix, Object value) throws IOException {
    try {
      Output out = spare.getAndSet(null);
      if (out == null) {
        Bytes bytes = new Bytes();
        out = new Output(bytes, (Object) newEncoder.invokeExact((Object) bytes, (Object) null));
      }
      write.invokeExact(writer, value, out.encoder());
      ((Flushable) out.encoder()).flush();
      byte[] written = out.bytes().takeAfter(prefix);
      spare.lazySet(written.length > MAX_KEPT_BYTES ? null : out);
      return written;
    } catch (Throwable e) {
      throw ofValue(e);
    }
  }

  Reader reader(Class<?> type, Object writerSchema, Object readerSchema) {
    Object reader = call(modelOf(type), "createDatumReader", writerSchema, readerSchema);
    Object asWritten =
        call(callStatic("generic.GenericData", "get"), "createDatumReader", writerSchema);
    return (bytes, start) -> {
      try {
        return read(reader, bytes, start);
      } catch (IOException e) {
        if (e.getCause() instanceof ClassCastException && isGenerated(type)) {
          // The fault is the class's. As that of a record, it would have every valid one skipped.
          throw new StreamException(
              ErrorCode.INVALID_CONFIG,
              "%s cannot hold the values of its own schema; if that has a decimal, generate the class with enableDecimalLogicalType: %s"
                  .formatted(type.getName(), e.getMessage()),
              e.getCause());
        } else if (!(e.getCause() instanceof EOFException)) {
          throw e;
        }
        var _ = read(asWritten, bytes, start);
        return readUnchecked(reader, bytes, start);
      }
    };
  }

  /**
   * Reads a value that is known to be whole. Avro 1.12.2 compares the remaining bytes with the size
   * of an array's items in the reader's schema. It so refuses a valid value whose items have gained
   * a field or a wider type. A decoder of a stream does not know how many bytes remain.
   */
  private Object readUnchecked(Object reader, byte[] bytes, int start) throws IOException {
    try {
      Object in = new ByteArrayInputStream(bytes, start, bytes.length - start);
      Object decoder = (Object) newStreamDecoder.invokeExact(in, (Object) null);
      return (Object) read.invokeExact(reader, (Object) null, decoder);
    } catch (Throwable e) {
      throw ofValue(e);
    }
  }

  private Object read(Object reader, byte[] bytes, int start) throws IOException {
    try {
      Object decoder =
          (Object)
              newDecoder.invokeExact((Object) bytes, start, bytes.length - start, (Object) null);
      Object value = (Object) read.invokeExact(reader, (Object) null, decoder);
      if (!(boolean) isEnd.invokeExact(decoder)) {
        throw new IOException("bytes follow the value");
      }
      return value;
    } catch (Throwable e) {
      throw ofValue(e);
    }
  }

  /** The failure as the fault of a value; it is thrown if it is not. */
  private static IOException ofValue(Throwable failure) {
    if (failure instanceof Error error && !(failure instanceof StackOverflowError)) {
      throw error;
    } else if (failure instanceof SecurityException) {
      throw unusable(failure);
    }
    return new IOException(ClientExceptions.reason(failure), failure);
  }

  /**
   * Lets Avro create a generated class and the generated types of its fields. From 1.12.2 on it
   * creates only trusted classes, and has one list for the whole JVM. The names come from the
   * application's class, and never from a record or a registry.
   */
  void trustClassesOf(Class<?> generated) {
    String validator = "util.ClassSecurityValidator";
    if (!has(validator)) {
      return;
    }
    Schema.Parser parser =
        new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
    parser.parse(schemaOfClass(generated).toString());
    Object names = callStatic(validator, "builder");
    parser
        .getTypes()
        .values()
        .forEach(named -> call(names, "add", SpecificData.getClassName(named)));
    synchronized (TRUSTED) {
      if (TRUSTED.add(generated)) {
        Object both = Array.newInstance(type(validator + "$ClassSecurityPredicate"), 2);
        Array.set(both, 0, callStatic(validator, "getGlobal"));
        Array.set(both, 1, call(names, "build"));
        callStatic(validator, "setGlobal", callStatic(validator, "composite", both));
      }
    }
  }

  private boolean has(String relativeName) {
    return recordInterface.getResource("/" + nameOf(relativeName).replace('.', '/') + ".class")
        != null;
  }

  private String nameOf(String relativeName) {
    return recordInterface.getName().replace(RECORD_INTERFACE, relativeName);
  }

  private Class<?> type(String relativeName) {
    try {
      return Class.forName(nameOf(relativeName), false, recordInterface.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw unusable(e);
    }
  }

  /** A method that is called for each record, with Object in place of every class. */
  private MethodHandle handle(String owner, String name, Class<?>... parameters) {
    try {
      MethodHandle exact =
          MethodHandles.publicLookup().unreflect(type(owner).getMethod(name, parameters));
      return exact.asType(exact.type().erase());
    } catch (ReflectiveOperationException e) {
      throw unusable(e);
    }
  }

  private static Object create(Class<?> type) {
    try {
      return type.getConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw unusable(e);
    }
  }

  private Object callStatic(String owner, String name, Object... arguments) {
    return invoke(type(owner), null, name, arguments);
  }

  private static Object call(Object target, String name, Object... arguments) {
    return invoke(target.getClass(), target, name, arguments);
  }

  private static Object invoke(
      Class<?> owner, @Nullable Object target, String name, Object[] arguments) {
    try {
      for (Method method : owner.getMethods()) {
        if (method.getName().equals(name) && takes(method.getParameterTypes(), arguments)) {
          return method.invoke(target, arguments);
        }
      }
      throw new NoSuchMethodException(owner.getName() + "." + name);
    } catch (ReflectiveOperationException e) {
      throw unusable(Objects.requireNonNullElse(e.getCause(), e));
    }
  }

  private static boolean takes(Class<?>[] parameters, Object[] arguments) {
    return parameters.length == arguments.length
        && IntStream.range(0, arguments.length)
            .allMatch(
                at -> parameters[at].isPrimitive() || parameters[at].isInstance(arguments[at]));
  }

  private static StreamException unusable(Throwable cause) {
    return new StreamException(
        ErrorCode.INVALID_CONFIG, "the application's Avro library fails: " + cause, cause);
  }
}
