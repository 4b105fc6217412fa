package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import org.junit.jupiter.api.Test;

final class LibraryVersionsTest {
  @Test
  void shouldBlameNoLibraryOfThisBuild() {
    LinkageError failure = new NoClassDefFoundError("of/an/Application");
    assertThat(LibraryVersions.explain(failure)).isSameAs(failure);
  }

  @Test
  void shouldNameTheLibrariesThatAreMissing() throws Exception {
    // given
    URL classes = LibraryVersions.class.getProtectionDomain().getCodeSource().getLocation();
    try (URLClassLoader alone = new URLClassLoader(new URL[] {classes}, null)) {
      Method explain =
          alone
              .loadClass(LibraryVersions.class.getName())
              .getDeclaredMethod("explain", LinkageError.class);
      explain.setAccessible(true);

      // when
      Throwable explained = (Throwable) explain.invoke(null, new NoClassDefFoundError());

      // then
      assertThat(explained).hasMessageContainingAll("Netty 4.2", "millrace-client-shaded");
    }
  }
}
