package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The jar of the Java client: the classes that the profile {@code client} of the pom lists. */
class ClientJarTest {
  private static final Pattern CLASSES = Pattern.compile("<client.classes>(.*?)</client.classes>");

  /** What {@code packaging/maven/pom.xml} depends on. */
  private static final List<Library> LIBRARIES =
      List.of(
          Library.VERTX_CORE,
          Library.JSON_BINDING,
          Library.JSON_SCHEMA,
          Library.PROTOBUF,
          Library.RE2J,
          Library.AVRO,
          Library.COMMONS_IO,
          Library.KAFKA_COMMON);

  private final List<PathMatcher> patterns = patterns();

  private static List<PathMatcher> patterns() {
    try {
      Matcher listed = CLASSES.matcher(Files.readString(Path.of("pom.xml")));
      assertThat(listed.find()).isTrue();
      return Pattern.compile(" ")
          .splitAsStream(listed.group(1))
          .map(pattern -> "glob:" + (pattern.endsWith("/") ? pattern + "**" : pattern))
          .map(FileSystems.getDefault()::getPathMatcher)
          .toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private boolean contains(JavaClass type) {
    Path file = Path.of(type.getName().replace('.', '/') + ".class");
    return patterns.stream().anyMatch(pattern -> pattern.matches(file));
  }

  private boolean mayUse(JavaClass type) {
    String name = type.getPackageName();
    return type.isPrimitive()
        || contains(type)
        || Library.isOpenToAll(name)
        || LIBRARIES.stream().anyMatch(library -> library.contains(name));
  }

  @Test
  void shouldHaveEverythingThatItsClassesUse() {
    // given
    JavaClasses classes = ImportedClasses.main();

    // when
    List<String> missing =
        classes.stream()
            .filter(this::contains)
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .filter(use -> !mayUse(use.getTargetClass().getBaseComponentType()))
            .map(Dependency::getDescription)
            .toList();

    // then
    assertThat(missing).isEmpty();
    assertThat(classes.get("io.millrace.client.BlockingProducer")).matches(this::contains);
  }
}
