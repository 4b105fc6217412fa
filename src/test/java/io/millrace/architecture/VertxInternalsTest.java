package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the page about the internals of Vert.x with the code that uses them. */
class VertxInternalsTest {
  private static final Path PAGE = Path.of("docs/internals/vertx-internals.md");
  private static final Path MAIN = Path.of("src/main/java");
  private static final String INTERNAL = "io\\.vertx\\.[a-z.]*\\b(?:impl|internal)\\.[\\w.]*";
  private static final Pattern NAME_AS_TEXT = Pattern.compile("\"(" + INTERNAL + ")\"");
  private static final Pattern FIELD_READ =
      Pattern.compile("(?:getDeclaredField|partOf)\\([^\"\n]*\"(\\w+)\"");
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  @Test
  void shouldListEachInternalTypeWithTheMethodsThatAreCalled() throws IOException {
    // given
    Map<String, Set<String>> used = new TreeMap<>();
    for (JavaClass own : ImportedClasses.main()) {
      Stream.concat(
              own.getMethodCallsFromSelf().stream(), own.getMethodReferencesFromSelf().stream())
          .filter(call -> isInternal(call.getTargetOwner()))
          .filter(call -> !isInherited(call.getTargetOwner().reflect(), call.getTarget()))
          .forEach(
              call ->
                  used.computeIfAbsent(
                          call.getTargetOwner().getSimpleName(), type -> new TreeSet<>())
                      .add(call.getName()));
      own.getDirectDependenciesFromSelf().stream()
          .map(dependency -> dependency.getTargetClass().getBaseComponentType())
          .filter(VertxInternalsTest::isInternal)
          .forEach(type -> used.putIfAbsent(type.getSimpleName(), new TreeSet<>()));
    }

    // when
    Map<String, Set<String>> listed = new TreeMap<>();
    for (List<String> row : rowsBelow("## Internal types")) {
      listed.put(codeIn(row.get(0)).get(0), new TreeSet<>(codeIn(row.get(1))));
    }

    // then
    assertThat(listed).as("the internal types in %s", PAGE).isEqualTo(used);
  }

  @Test
  void shouldListEachPrivateFieldThatIsRead() throws Exception {
    // given
    List<String> read = new ArrayList<>();
    for (Path source : SourceFile.below(MAIN)) {
      String text = Files.readString(source);
      if (text.contains("io.vertx.") && text.contains("getDeclaredField(")) {
        List<String> fields = FIELD_READ.matcher(text).results().map(it -> it.group(1)).toList();
        assertThat(fields).as("the fields that %s reads", source).isNotEmpty();
        fields.forEach(field -> read.add(source.getFileName() + " " + field));
      }
    }

    // when
    List<String> listed = new ArrayList<>();
    for (List<String> row : rowsBelow("## Private fields")) {
      List<String> fieldAndOwner = codeIn(row.get(0));
      Class<?> owner = Class.forName(fieldAndOwner.get(1), false, getClass().getClassLoader());
      String field = owner.getDeclaredField(fieldAndOwner.get(0)).getName();
      listed.add(codeIn(row.get(1)).get(0) + ".java " + field);
    }

    // then
    assertThat(listed).as("the private fields in %s", PAGE).hasSameElementsAs(read);
  }

  @Test
  void shouldListEachInternalNameThatIsText() throws Exception {
    // given
    List<String> named = new ArrayList<>();
    for (Path source : SourceFile.below(MAIN)) {
      String text = Files.readString(source);
      if (text.contains("\"io.vertx.")) {
        NAME_AS_TEXT.matcher(text).results().forEach(name -> named.add(name.group(1)));
      }
    }

    // when
    List<String> listed =
        rowsBelow("## Names in strings").stream()
            .flatMap(row -> codeIn(row.get(0)).stream())
            .filter(name -> name.matches(INTERNAL))
            .toList();

    // then
    assertThat(listed).as("the names in %s", PAGE).hasSameElementsAs(named);
    assertThat(listed)
        .allMatch(name -> exists(name.replace('.', '/') + (name.endsWith(".") ? "" : ".class")));
  }

  @Test
  void shouldNameOnlyClassesThatExist() throws IOException {
    // given
    Set<String> known =
        new TreeSet<>(Set.of(PemKeyCertOptions.class.getSimpleName(), "VertxEventLoopGroup"));
    rowsBelow("## Internal types").forEach(row -> known.addAll(codeIn(row.get(0))));
    SourceFile.below(Path.of("src"))
        .forEach(source -> known.add(source.getFileName().toString().replace(".java", "")));

    // when
    List<String> named = codeIn(Files.readString(PAGE));

    // then
    assertThat(named)
        .filteredOn(name -> name.matches("[A-Z]\\w+") && !known.contains(name))
        .isEmpty();
  }

  private boolean exists(String resource) {
    return getClass().getClassLoader().getResource(resource) != null;
  }

  private static boolean isInternal(JavaClass type) {
    return type.getName().startsWith("io.vertx.") && type.getName().matches(INTERNAL);
  }

  /** Whether the type has this method from the public API. */
  private static boolean isInherited(Class<?> type, CodeUnitAccessTarget method) {
    if (type.getName().matches(INTERNAL)) {
      return Stream.concat(Stream.of(type.getInterfaces()), Stream.ofNullable(type.getSuperclass()))
          .anyMatch(parent -> isInherited(parent, method));
    }
    List<String> parameters =
        method.getRawParameterTypes().stream().map(JavaClass::getName).toList();
    return Stream.of(type.getMethods())
        .filter(each -> each.getName().equals(method.getName()))
        .anyMatch(
            each ->
                Stream.of(each.getParameterTypes())
                    .map(Class::getName)
                    .toList()
                    .equals(parameters));
  }

  /** The cells of each row of the table in a section. */
  private static List<List<String>> rowsBelow(String heading) throws IOException {
    return Files.readAllLines(PAGE).stream()
        .dropWhile(line -> !line.equals(heading))
        .dropWhile(line -> !line.startsWith("|"))
        .takeWhile(line -> line.startsWith("|"))
        .skip(2)
        .map(line -> List.of(line.substring(1).split("\\|", -1)))
        .toList();
  }

  private static List<String> codeIn(String cell) {
    return CODE.matcher(cell).results().map(found -> found.group(1)).toList();
  }
}
