package io.millrace.server;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;
import org.slf4j.LoggerFactory;

/**
 * The directive (JEP 165) that leaves the JDK's class loading and its linking of lambdas to
 * HotSpot's quick compiler. That code is hot only during the start, when optimizing it takes
 * processor time from the start itself.
 *
 * <p>A second directive keeps streams, futures and Netty's pipeline from being inlined. A
 * connection is set up by long chains of them. Inlined, they keep the optimizing compiler busy for
 * as long as a crowd arrives, and the code for its records waits behind them.
 *
 * <p>It does the same for the layers that a batch passes through, from the socket to the disk and
 * back. They run once for each batch, so inlining gains little, but it more than doubles the
 * compiler's work in the first minute of a load. Code that runs for each record is still inlined.
 *
 * <p>A broker adds them first of all, even before it has a logger. Parsing the command line already
 * makes the JDK's bytecode generator hot, and that is the costliest code to optimize.
 */
public final class CompilerDirectives {
  /** The rest of java.lang.invoke must stay out: requests use its handles. */
  private static final String DIRECTIVES =
      """
      [{match: [
        "java/lang/ClassLoader.*", "jdk/internal/loader/*.*", "java/security/SecureClassLoader.*",
        "java/util/jar/*.*", "java/util/zip/ZipFile*.*", "java/net/URL.*",
        "java/net/URLStreamHandler.*", "sun/net/www/ParseUtil.*",
        "jdk/internal/classfile/*.*",
        "java/lang/invoke/InvokerBytecodeGenerator.*", "java/lang/invoke/MethodHandleNatives.*",
        "java/lang/invoke/MethodType.*", "java/lang/invoke/MethodType$*.*",
        "java/lang/invoke/MethodTypeForm.*", "java/lang/invoke/MemberName*.*",
        "java/lang/invoke/LambdaForm.*", "java/lang/invoke/LambdaForm$Name*.*",
        "java/lang/invoke/LambdaFormEditor*.*", "java/lang/invoke/LambdaFormBuffer.*",
        "java/lang/invoke/LambdaMetafactory.*", "java/lang/invoke/InnerClassLambdaMetafactory*.*",
        "java/lang/invoke/AbstractValidatingLambdaMetafactory.*",
        "java/lang/invoke/TypeConvertingMethodAdapter.*",
        "java/lang/invoke/MethodHandles$Lookup*.*", "java/lang/invoke/InfoFromMemberName.*",
        "java/lang/invoke/BootstrapMethodInvoker.*", "java/lang/invoke/CallSite.makeSite",
        "sun/invoke/util/VerifyAccess.*", "sun/invoke/util/BytecodeDescriptor.*",
        "sun/net/www/protocol/jar/*.*", "sun/net/util/URLUtil.*", "java/lang/Package.*",
        "java/util/zip/InflaterInputStream.*", "java/security/CodeSource.*",
        "java/lang/invoke/MethodHandle.<init>", "java/lang/Class.descriptorString"],
        c2: {Exclude: true}},
       {match: "*.*", c2: {inline: [
        "-java/util/stream/*.*", "-io/vertx/core/impl/future/*.*",
        "-io/netty/channel/AbstractChannelHandlerContext.*",
        "-io/netty/util/concurrent/DefaultPromise.*",
        "-io/millrace/bus/*.*", "-io/millrace/verticle/*.*", "-io/millrace/partition/*.*",
        "-io/millrace/replication/*.*", "-io/millrace/quota/*.*",
        "-io/millrace/log/segment/*.*", "-io/millrace/log/journal/*.*",
        "-io/millrace/endpoint/Frame*.*", "-io/millrace/endpoint/kafka/Kafka*.*",
        "-io/millrace/endpoint/session/Stream*.*", "-io/millrace/endpoint/session/Session*.*",
        "-io/millrace/endpoint/session/handler/*.*", "-io/millrace/endpoint/session/read/*.*",
        "-io/millrace/endpoint/session/feed/*.*", "-io/millrace/endpoint/session/tail/*.*",
        "-io/vertx/core/impl/*.*", "-io/vertx/core/eventbus/*.*", "-sun/nio/ch/*.*",
        "-io/netty/buffer/Adaptive*.*", "-io/netty/buffer/AbstractReferenceCountedByteBuf.*",
        "-io/netty/util/Recycler*.*", "-io/netty/channel/ChannelOutboundBuffer.*",
        "-io/netty/util/concurrent/SingleThreadEventExecutor.*",
        "-org/apache/avro/specific/*.*", "-org/apache/avro/generic/*.*",
        "-java/util/HashMap.putVal", "-java/util/HashMap.resize", "-java/util/HashMap.removeNode",
        "-java/util/HashMap.computeIfAbsent", "-java/util/TreeMap.*",
        "-java/util/concurrent/ConcurrentHashMap.putVal", "-java/util/concurrent/locks/*.*",
        "-java/util/concurrent/ThreadPoolExecutor.*"]}}]
      """;

  private CompilerDirectives() {}

  /** Adds the directives to this process, if its JVM and its temporary directory allow that. */
  public static void add() {
    try {
      Path file = Files.createTempFile("millrace-", ".json");
      try {
        Files.writeString(file, DIRECTIVES);
        String answer = command("compilerDirectivesAdd", "\"" + file + "\"");
        LoggerFactory.getLogger(CompilerDirectives.class)
            .debug("compiler directives: {}", answer.strip());
      } finally {
        Files.delete(file);
      }
    } catch (IOException | JMException | JMRuntimeException e) {
      LoggerFactory.getLogger(CompilerDirectives.class)
          .debug("starting without compiler directives", e);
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
