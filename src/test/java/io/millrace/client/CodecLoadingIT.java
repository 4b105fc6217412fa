package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.stream.MessageType;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The first clients of a process, in a class loader that notes which threads load the messages. */
class CodecLoadingIT {
  @Test
  @Timeout(60)
  void shouldLoadTheMessagesOffTheEventLoop() throws Exception {
    // given
    Vertx vertx = Vertx.vertx();
    try (Watching loader = new Watching()) {
      Object verticle =
          loader.loadClass(FirstClients.class.getName()).getConstructor().newInstance();

      // when
      try {
        vertx.deployVerticle((Deployable) verticle).await();
      } finally {
        vertx.close().await();
      }

      // then: the JVM loads those that the clients' own code names, to verify it
      assertThat(loader.threads).hasSizeGreaterThanOrEqualTo(MessageType.values().length);
      assertThat(loader.threads).filteredOn(name -> name.contains("eventloop")).hasSizeLessThan(40);
    }
  }

  /** Makes calls at once, and is deployed when a client has sent its first bytes. */
  public static final class FirstClients implements Deployable {
    @Override
    public Future<?> deploy(Context context) {
      Promise<Void> greeted = Promise.promise();
      return context
          .owner()
          .createNetServer()
          .connectHandler(socket -> socket.handler(hello -> greeted.tryComplete()))
          .listen(0, "127.0.0.1")
          .compose(
              server -> {
                MillraceClient millrace =
                    MillraceClient.create(
                        context.owner(),
                        Map.of("bootstrap.servers", "127.0.0.1:" + server.actualPort()));
                millrace.consumer().subscribe(Subscription.topics("t"));
                Admin admin = millrace.admin();
                Future<?> unanswered = admin.listTopics();
                admin.close();
                return Future.all(greeted.future(), unanswered.otherwiseEmpty());
              });
    }
  }

  private static final class Watching extends URLClassLoader {
    final List<String> threads = new CopyOnWriteArrayList<>();

    Watching() {
      super(new URL[] {originOf(Consumer.class), originOf(Watching.class)});
    }

    private static URL originOf(Class<?> type) {
      return type.getProtectionDomain().getCodeSource().getLocation();
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (!name.startsWith("io.millrace.") || findLoadedClass(name) != null) {
        return super.loadClass(name, resolve);
      }
      if (name.startsWith("io.millrace.protocol.stream.message.")) {
        threads.add(Thread.currentThread().getName());
      }
      return findClass(name);
    }
  }
}
