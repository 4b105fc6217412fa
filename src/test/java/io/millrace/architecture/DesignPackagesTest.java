package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The libraries that the project is built on. Each is a dependency, and code imports it. */
class DesignPackagesTest {
  @ParameterizedTest
  @CsvSource({
    "vertx-core, src/main/java, io.vertx.core",
    "vertx-web, src/main/java, io.vertx.ext.web",
    "vertx-hazelcast, src/main/java, io.vertx.spi.cluster.hazelcast",
    "vertx-micrometer-metrics, src/main/java, io.vertx.micrometer",
    "avro, src/main/java, org.apache.avro",
    "junit-jupiter, src/test/java, org.junit.jupiter",
    "vertx-junit5, src/test/java, io.vertx.junit5"
  })
  void shouldUseTheLibrary(String artifact, Path sources, String itsPackage) throws IOException {
    // given
    String pom = Files.readString(Path.of("pom.xml"));
    String dependencies =
        pom.substring(pom.indexOf("</dependencyManagement>"), pom.indexOf("<build>"));

    // when // then
    assertThat(dependencies)
        .containsPattern(
            "<dependency>\\s*<groupId>[^<]+</groupId>\\s*<artifactId>" + artifact + "<");
    assertThat(isImported(itsPackage, sources)).as("%s imports %s", sources, itsPackage).isTrue();
  }

  private static boolean isImported(String itsPackage, Path sources) throws IOException {
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
        if (Files.readString(file).contains("\nimport " + itsPackage + ".")) {
          return true;
        }
      }
    }
    return false;
  }
}
