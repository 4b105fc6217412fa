package io.millrace.server;

import io.millrace.bus.wire.BusCodec;
import io.millrace.cluster.ClusterConfig;
import io.millrace.model.config.SettingValues;
import java.util.List;

/**
 * The early loading of classes that every start needs, and that each load hundreds of others. A
 * single node loads them on a second thread. A cluster node loads them while it waits for
 * discovery; otherwise they would block its event loop just when other nodes wait for its answers.
 *
 * <p>Two threads can deadlock if they initialize a library's classes in different orders. So the
 * starting thread calls {@link #load} before any step uses these libraries.
 *
 * <p>Threading: any thread.
 */
final class Preloading {
  private static final List<String> OF_ALL_NODES =
      List.of(
          "io.millrace.metadata.codec.MetadataRecordCodec",
          "org.apache.kafka.common.message.ApiMessageType",
          "org.apache.kafka.common.protocol.Errors",
          "io.millrace.group.codec.GroupRecordCodec");

  private Preloading() {}

  /** Prepares the class loading of a process that runs only this broker. */
  static void begin(SettingValues settings) {
    if (!ClusterConfig.isWanted(settings)) {
      Thread thread = new Thread(Preloading::load, "preloading");
      thread.setDaemon(true);
      thread.start();
    }
  }

  /** Returns when the classes are initialized, by this thread or the second one. */
  static void load() {
    OF_ALL_NODES.forEach(Preloading::initialize);
  }

  /** Like {@link #load}, but begins with the codec that a message of another node needs. */
  static void loadForCluster() {
    BusCodec.preload();
    load();
  }

  private static void initialize(String name) {
    try {
      Class.forName(name);
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException("the class path lacks " + name, e);
    }
  }
}
