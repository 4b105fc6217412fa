package io.millrace.client;

import java.util.List;

/** The versions of libraries that the client needs, and that a framework may have lowered. */
final class LibraryVersions {
  private static final List<Need> NEEDS =
      List.of(
          new Need("Vert.x 5", "io.vertx.core.Completable"),
          new Need("Netty 4.2", "io.netty.channel.MultiThreadIoEventLoopGroup"),
          new Need(
              "kafka-clients 4.4",
              "org.apache.kafka.common.utils.internals.ByteBufferOutputStream"));

  private LibraryVersions() {}

  /** An error that names the libraries that are too old, or the failure itself if none is. */
  static LinkageError explain(LinkageError failure) {
    List<String> unmet = NEEDS.stream().filter(need -> !need.isMet()).map(Need::library).toList();
    return unmet.isEmpty()
        ? failure
        : new LinkageError(
            "millrace-client needs "
                + String.join(" and ", unmet)
                + ", which the class path lacks; depend on io.millrace:millrace-client-shaded"
                + " instead, which works beside any version (not found: "
                + failure.getMessage()
                + ")");
  }

  /** A version of a library, with a class that its older versions lack. */
  private record Need(String library, String className) {
    boolean isMet() {
      try {
        Class.forName(className, false, Need.class.getClassLoader());
        return true;
      } catch (ClassNotFoundException | LinkageError e) {
        return false;
      }
    }
  }
}
