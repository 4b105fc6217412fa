package io.millrace.architecture;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.lang.ref.SoftReference;
import java.util.List;

/** The compiled classes that the rules are held against. */
final class ImportedClasses {

  /** Shared by the tests of a JVM. The reference is soft, because later tests need the heap. */
  private static SoftReference<JavaClasses> main = new SoftReference<>(null);

  private ImportedClasses() {}

  /** Everything compiled from the main sources, generated classes included. */
  static synchronized JavaClasses main() {
    JavaClasses classes = main.get();
    if (classes == null) {
      classes = main(PackagePlan.ROOT);
      main = new SoftReference<>(classes);
    }
    return classes;
  }

  /** Drops the shared import, whose 300 MB each full collection would otherwise trace. */
  static synchronized void forgetMain() {
    main.clear();
  }

  /** What is compiled from the main sources of a package and those below it. */
  static JavaClasses main(String packageName) {
    return ArchConfiguration.withThreadLocalScope(
        scope -> {
          // Classes of others are known by name only: reading them too takes most of the time.
          scope.setResolveMissingDependenciesFromClassPath(false);
          return new ClassFileImporter()
              .withImportOption(location -> !location.contains("/test-classes/"))
              .importPackages(packageName);
        });
  }

  /** Everything compiled from the test sources, without the deliberate violations. */
  static JavaClasses tests() {
    return withAnnotationsOnly(
        PackagePlan.ROOT,
        location ->
            location.contains("/test-classes/") && !location.contains("/architecture/violation/"));
  }

  /** The deliberate violations of the tests' rules, read as the tests are. */
  static JavaClasses testViolations() {
    return withAnnotationsOnly("io.millrace.architecture.violation.tests", location -> true);
  }

  /** Of the classes that these use, only annotations are read. The others are known by name. */
  private static JavaClasses withAnnotationsOnly(String packageName, ImportOption option) {
    return ArchConfiguration.withThreadLocalScope(
        scope -> {
          for (String use :
              List.of("MemberTypes", "AccessesToTypes", "Supertypes", "GenericSignatureTypes")) {
            scope.setProperty("import.dependencyResolutionProcess.maxIterationsFor" + use, "0");
          }
          return new ClassFileImporter().withImportOption(option).importPackages(packageName);
        });
  }

  /** The deliberate violations below one package of the test sources. */
  static JavaClasses violations(String packageName) {
    return new ClassFileImporter().importPackages(packageName);
  }
}
