package io.millrace.mutation;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * The program with one piece of one source file written differently: compiled in memory, and loaded
 * beside the real one together with the simulation that is to notice. So the program itself needs
 * no seam for it. A simulation is a class with a constructor that takes a seed, and a method {@code
 * run} that throws where it finds something wrong.
 *
 * @param source below the root package, without {@code .java}
 * @param original stands exactly once in that file; else the mutant is out of date
 */
public record Mutant(String name, String source, String original, String mutated) {
  /** Whether to tell what found a mutant. */
  private static final boolean SAYS = Boolean.getBoolean("millrace.mutant.verbose");

  /** The classes of mutants, since some are loaded with many others. */
  private static final Map<Mutant, Map<String, byte[]>> COMPILED = new ConcurrentHashMap<>();

  private static final Path ROOT = Path.of("src/main/java/io/millrace");
  private static final List<String> RELOADED =
      List.of(
          "io.millrace.bus.",
          "io.millrace.log.",
          "io.millrace.partition.",
          "io.millrace.tier.",
          "io.millrace.replication.",
          "io.millrace.metadata.",
          "io.millrace.model.transaction.",
          "io.millrace.transaction.",
          "io.millrace.verticle.");

  /** The real program, loaded in the same way. */
  public static ClassLoader unchanged() {
    return new Loader(Map.of(), Map.of(), RELOADED);
  }

  public ClassLoader load() throws IOException {
    return loadWith(List.of());
  }

  /** With pieces of other files written differently as well, which are no mistakes. */
  public ClassLoader loadWith(List<Mutant> others) throws IOException {
    Map<String, byte[]> harmless = new HashMap<>();
    for (Mutant other : others) {
      harmless.putAll(other.compile());
    }
    return new Loader(compile(), harmless, RELOADED);
  }

  /** These mistakes together, for a simulation that runs the whole program. */
  public static ClassLoader loadEverything(List<Mutant> mistakes) throws IOException {
    Map<String, byte[]> all = new HashMap<>();
    Map<String, String> texts = new HashMap<>();
    for (Mutant mistake : mistakes) {
      // Several pieces of one file are made in the same text.
      String text =
          texts.merge(
              mistake.source,
              mistake.mutatedSource(),
              (earlier, alone) -> earlier.replace(mistake.original, mistake.mutated));
      all.putAll(mistake.compile(text));
    }
    return new Loader(all, Map.of(), List.of("io.millrace."));
  }

  private Map<String, byte[]> compile() throws IOException {
    Map<String, byte[]> known = COMPILED.get(this);
    if (known == null) {
      known = compiled();
      COMPILED.put(this, known);
    }
    return known;
  }

  private Map<String, byte[]> compiled() throws IOException {
    return compile(mutatedSource());
  }

  /** The text of the file with the mistake; fails if the mutant is out of date. */
  public String mutatedSource() throws IOException {
    String text = Files.readString(ROOT.resolve(source + ".java"));
    int at = text.indexOf(original);
    if (at < 0 || text.indexOf(original, at + 1) >= 0) {
      throw new AssertionError(
          "mutant '" + name + "': its piece of " + source + " must be there exactly once");
    }
    return text.replace(original, mutated);
  }

  /** The first seed with which the simulation finds something wrong, of so many from 0 on. */
  public static OptionalLong firstSeedThatFails(
      ClassLoader loader, Class<?> simulation, int seeds) {
    return firstSeedThatFails(loader, simulation, LongStream.range(0, seeds));
  }

  /**
   * The first of these seeds with which the simulation finds something wrong.
   *
   * @throws AssertionError if that seed also fails without the loader's mistakes
   */
  public static OptionalLong firstSeedThatFails(
      ClassLoader loader, Class<?> simulation, LongStream seeds) {
    for (long seed : seeds.toArray()) {
      Optional<Throwable> found = failure(loader, simulation, seed);
      if (found.isPresent()) {
        if (SAYS) {
          System.out.println("seed " + seed + ": " + found.get());
        }
        Optional<Throwable> anyway = failure(((Loader) loader).withoutMistakes(), simulation, seed);
        if (anyway.isPresent()) {
          throw new AssertionError("seed " + seed + " fails without a mistake", anyway.get());
        }
        return OptionalLong.of(seed);
      }
    }
    return OptionalLong.empty();
  }

  private static Optional<Throwable> failure(ClassLoader loader, Class<?> simulation, long seed) {
    try {
      Class<?> world = loader.loadClass(simulation.getName());
      Constructor<?> constructor = world.getDeclaredConstructor(long.class);
      Method run = world.getDeclaredMethod("run");
      constructor.setAccessible(true);
      run.setAccessible(true);
      Object one = constructor.newInstance(seed);
      try {
        run.invoke(one);
        return Optional.empty();
      } catch (InvocationTargetException found) {
        return Optional.of(found.getCause());
      }
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  private Map<String, byte[]> compile(String text) {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter messages = new StringWriter();
    try (InMemory files = new InMemory(compiler.getStandardFileManager(null, null, null))) {
      boolean compiled =
          compiler
              .getTask(
                  messages,
                  files,
                  null,
                  List.of(
                      "-proc:none",
                      "-implicit:none",
                      "-nowarn",
                      "-classpath",
                      System.getProperty("java.class.path")),
                  null,
                  List.of(new Source(source, text)))
              .call();
      if (!compiled) {
        throw new AssertionError("mutant '" + name + "' is no Java: " + messages);
      }
      return files.classes();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Defines these packages anew, so that what is mutated and what uses it meet. */
  private static final class Loader extends ClassLoader {
    private final Map<String, byte[]> mutated;
    private final Map<String, byte[]> harmless;
    private final List<String> packages;

    Loader(Map<String, byte[]> mistakes, Map<String, byte[]> harmless, List<String> packages) {
      super(Mutant.class.getClassLoader());
      this.mutated = new HashMap<>(mistakes);
      this.mutated.putAll(harmless);
      this.harmless = harmless;
      this.packages = packages;
    }

    /** The same packages defined anew, since that alone can break a simulation. */
    Loader withoutMistakes() {
      return new Loader(Map.of(), harmless, packages);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      synchronized (getClassLoadingLock(name)) {
        Class<?> loaded = findLoadedClass(name);
        if (loaded == null && packages.stream().anyMatch(name::startsWith)) {
          byte[] bytes = mutated.containsKey(name) ? mutated.get(name) : bytesOf(name);
          loaded = defineClass(name, bytes, 0, bytes.length);
        }
        return loaded != null ? loaded : super.loadClass(name, resolve);
      }
    }

    private byte[] bytesOf(String name) throws ClassNotFoundException {
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        if (in == null) {
          throw new ClassNotFoundException(name);
        }
        return in.readAllBytes();
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }

  private static final class Source extends SimpleJavaFileObject {
    private final String text;

    Source(String source, String text) {
      super(URI.create("mutant:///io/millrace/" + source + ".java"), Kind.SOURCE);
      this.text = text;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }

  private static final class InMemory extends ForwardingJavaFileManager<JavaFileManager> {
    private final Map<String, ByteArrayOutputStream> written = new HashMap<>();

    InMemory(JavaFileManager files) {
      super(files);
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
        Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      written.put(className, bytes);
      return new SimpleJavaFileObject(URI.create("mutant:///" + className + ".class"), kind) {
        @Override
        public OutputStream openOutputStream() {
          return bytes;
        }
      };
    }

    Map<String, byte[]> classes() {
      Map<String, byte[]> classes = new HashMap<>();
      written.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
      return classes;
    }
  }
}
