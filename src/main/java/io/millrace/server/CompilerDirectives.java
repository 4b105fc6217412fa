package io.millrace.server;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directive (JEP 165) that leaves the JDK's class loading to HotSpot's quick compiler. That
 * code is hot only during the start, when optimizing it takes processor time from the start itself.
 *
 * <p>Only cluster nodes add it. It needs the MBean server, which Hazelcast starts anyway.
 */
final class CompilerDirectives {
  private static final Logger LOG = LoggerFactory.getLogger(CompilerDirectives.class);

  /** The rest of java.lang.invoke must stay out: requests use its handles. */
  private static final String CLASS_LOADING =
      """
      [{match: [
        "java/lang/ClassLoader.*", "jdk/internal/loader/*.*", "java/security/SecureClassLoader.*",
        "java/util/jar/*.*", "java/util/zip/ZipFile*.*", "java/net/URL.*",
        "java/net/URLStreamHandler.*", "sun/net/www/ParseUtil.*",
        "jdk/internal/org/objectweb/asm/*.*", "jdk/internal/classfile/*.*",
        "java/lang/invoke/InvokerBytecodeGenerator.*", "java/lang/invoke/MethodHandleNatives.*",
        "java/lang/invoke/MethodType.makeImpl", "java/lang/invoke/MethodType.methodType"],
        c2: {Exclude: true}}]
      """;

  private CompilerDirectives() {}

  /** Adds the directive to this process, if its JVM and its temporary directory allow that. */
  static void add() {
    try {
      Path file = Files.createTempFile("millrace-", ".json");
      try {
        Files.writeString(file, CLASS_LOADING);
        String answer = command("compilerDirectivesAdd", "\"" + file + "\"");
        LOG.debug("compiler directives: {}", answer.strip());
      } finally {
        Files.delete(file);
      }
    } catch (IOException | JMException | JMRuntimeException e) {
      LOG.debug("starting without compiler directives", e);
    }
  }

  /** Runs a command of jcmd in this process, and returns its output. */
  static String command(String name, String... arguments) throws JMException {
    return String.valueOf(
        ManagementFactory.getPlatformMBeanServer()
            .invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                name,
                new Object[] {arguments},
                new String[] {String[].class.getName()}));
  }
}
