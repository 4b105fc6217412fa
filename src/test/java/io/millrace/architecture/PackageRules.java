package io.millrace.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.conditions.ArchConditions.be;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The rules between packages, for all that is below one root. The root is a parameter so that the
 * same rules can be shown to fail on deliberate violations.
 */
final class PackageRules {

  private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");

  /** The second part may be a capitalized package, as in org.HdrHistogram. */
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^import (?:static )?(\\w+\\.\\w+(?:\\.[a-z]\\w*)*)");

  private final String root;

  PackageRules(String root) {
    this.root = root;
  }

  /** Every class is in a package of the table and imports only what its row allows. */
  ArchRule followThePackageTable() {
    return classes()
        .that()
        .resideInAPackage(root + "..")
        .should(new OnlyAllowedImports())
        .allowEmptyShould(true);
  }

  /**
   * The packages that a source imports against its row. Class files show neither inlined constants
   * nor the imports for Javadoc.
   */
  List<String> forbiddenImports(String source) {
    String name = PACKAGE.matcher(source).results().findFirst().orElseThrow().group(1);
    PackageRow row =
        PackagePlan.rowOf(withoutRoot(root, name))
            .orElseThrow(() -> new AssertionError("the package table does not name " + name));
    return IMPORT
        .matcher(source)
        .results()
        .map(line -> line.group(1))
        .filter(imported -> !isAllowed(row, imported))
        .toList();
  }

  private boolean isAllowed(PackageRow row, String packageName) {
    return isAtOrBelow(root, packageName)
        ? row.mayImport(withoutRoot(root, packageName))
        : row.mayImportLibrary(packageName);
  }

  /** No package reaches itself by way of others; a package below another is one of its own. */
  ArchRule haveNoCycles() {
    return slices()
        .assignedFrom(new PackageByPackage())
        .should()
        .beFreeOfCycles()
        .allowEmptyShould(true);
  }

  /**
   * A loop receives its handlers: if it named one, it and all handlers would depend on each other.
   */
  ArchRule keepHandlersOutOfTheLoops() {
    return noClasses()
        .that()
        .resideInAnyPackage(root + ".endpoint.kafka", root + ".endpoint.session")
        .should(be(describe("a handler of requests", PackageRules::isHandler)))
        .orShould()
        .dependOnClassesThat()
        .resideInAnyPackage(root + ".endpoint.kafka.*..", root + ".endpoint.session.*..")
        .allowEmptyShould(true);
  }

  private static boolean isHandler(JavaClass type) {
    return type.getAllRawSuperclasses().stream()
        .anyMatch(each -> each.getSimpleName().equals("ApiHandler"));
  }

  static boolean isAtOrBelow(String root, String packageName) {
    return packageName.equals(root) || packageName.startsWith(root + ".");
  }

  /** The name as the table has it: without the root, empty for the root itself. */
  static String withoutRoot(String root, String packageName) {
    return packageName.equals(root) ? "" : packageName.substring(root.length() + 1);
  }

  private final class OnlyAllowedImports extends ArchCondition<JavaClass> {

    OnlyAllowedImports() {
      super("be in a package of the table and import only what its row allows");
    }

    @Override
    public void check(JavaClass origin, ConditionEvents events) {
      String name = withoutRoot(root, origin.getPackageName());
      Optional<PackageRow> row = PackagePlan.rowOf(name);
      if (row.isEmpty()) {
        String message = "%s is in package '%s', which the package table does not name";
        events.add(
            SimpleConditionEvent.violated(origin, message.formatted(origin.getName(), name)));
        return;
      }
      for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
        JavaClass target = dependency.getTargetClass().getBaseComponentType();
        if (!target.isPrimitive() && !isAllowed(row.get(), target.getPackageName())) {
          String message = "package '%s' may not import this: %s";
          events.add(
              SimpleConditionEvent.violated(
                  dependency, message.formatted(name, dependency.getDescription())));
        }
      }
    }
  }

  private final class PackageByPackage implements SliceAssignment {

    @Override
    public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
      return isAtOrBelow(root, javaClass.getPackageName())
          ? SliceIdentifier.of(javaClass.getPackageName())
          : SliceIdentifier.ignore();
    }

    @Override
    public String getDescription() {
      return "the packages below " + root;
    }
  }
}
