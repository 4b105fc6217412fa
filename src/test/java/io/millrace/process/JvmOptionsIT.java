package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shipped options of the JVM, on the JDK of the tests. */
class JvmOptionsIT {
  /** The first use of sun.misc.Unsafe in a node of a cluster. */
  static final class UnsafeUser {
    private UnsafeUser() {}

    public static void main(String[] arguments) throws ClassNotFoundException {
      Class.forName("com.hazelcast.internal.memory.impl.UnsafeUtil");
      System.out.println("access: " + System.getProperty("sun.misc.unsafe.memory.access"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "conf/server",
        "conf/client",
        "packaging/image/conf/server",
        "packaging/image/conf/client"
      })
  void shouldLetLibrariesUseUnsafeWithoutAWarning(String options) throws Exception {
    // when
    Process java =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + options + ".jvm.options",
                "-cp",
                BrokerProcess.JAR + File.pathSeparator + "target/test-classes",
                UnsafeUser.class.getName())
            .redirectErrorStream(true)
            .start();
    String printed = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    // then
    assertThat(java.waitFor()).as(printed).isZero();
    assertThat(printed).contains("access: allow").doesNotContain("WARNING");
  }
}
