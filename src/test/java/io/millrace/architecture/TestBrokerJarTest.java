package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The jar of the test broker, which must work in a project that has no library at all. */
class TestBrokerJarTest {
  private static final String PACKAGE = "io.millrace.test";

  /** The classes that only a library loads, or that work without it, with that library. */
  private static final Map<String, Library> ADAPTERS =
      Map.of(
          PACKAGE + ".Millrace", Library.JUNIT,
          PACKAGE + ".MillraceExtension", Library.JUNIT,
          PACKAGE + ".SpringSupport", Library.SPRING);

  private static boolean isAllowed(Dependency use) {
    JavaClass target = use.getTargetClass().getBaseComponentType();
    String name = target.getPackageName();
    Library library = ADAPTERS.get(use.getOriginClass().getName().replaceFirst("\\$.*", ""));
    return target.isPrimitive()
        || name.startsWith("java.")
        || name.equals("org.jspecify.annotations")
        || name.equals(PACKAGE)
        || (library != null && library.contains(name));
  }

  @Test
  void shouldUseOnlyTheJdkOutsideItsAdapters() {
    // when
    List<Dependency> uses =
        ImportedClasses.main().stream()
            .filter(type -> type.getPackageName().equals(PACKAGE))
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .toList();

    // then
    assertThat(uses).isNotEmpty().filteredOn(use -> !isAllowed(use)).isEmpty();
  }
}
