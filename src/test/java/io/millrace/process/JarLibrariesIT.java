package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** The jar as vulnerability scanners see it. They read each file named pom.properties. */
class JarLibrariesIT {
  @Test
  void shouldNameBothVersionsOfALibraryThatAnotherEmbeds() throws IOException {
    // given
    Set<String> named = new TreeSet<>();
    Set<String> contained = new TreeSet<>();

    // when
    try (ZipFile jar = new ZipFile(BrokerProcess.JAR.toFile())) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        if (entry.getName().endsWith("/pom.properties")) {
          named.add(library(jar.getInputStream(entry)));
          for (URL original : onClassPath(entry.getName())) {
            if (isFromLibraryOf(jar, original)) {
              contained.add(library(original.openStream()));
            }
          }
        }
      }
    }

    // then
    assertThat(contained).anyMatch(library -> library.startsWith("com.hazelcast:hazelcast:"));
    assertThat(contained).filteredOn(library -> !named.contains(library)).isEmpty();
  }

  private List<URL> onClassPath(String name) throws IOException {
    return Collections.list(getClass().getClassLoader().getResources(name));
  }

  /** False for a file of a library that only tests use. */
  private static boolean isFromLibraryOf(ZipFile jar, URL file) throws IOException {
    return file.openConnection() instanceof JarURLConnection library
        && library.getJarFile().stream()
            .map(ZipEntry::getName)
            .anyMatch(name -> name.endsWith(".class") && jar.getEntry(name) != null);
  }

  private static String library(InputStream file) throws IOException {
    try (file) {
      Properties pom = new Properties();
      pom.load(file);
      return pom.get("groupId") + ":" + pom.get("artifactId") + ":" + pom.get("version");
    }
  }
}
