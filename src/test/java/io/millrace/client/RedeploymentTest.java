package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The client within an application that a servlet container stops, on a thread that lives on. */
class RedeploymentTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void closeVertx() {
    vertx.close().await();
  }

  @Test
  void shouldFreeTheClassLoaderOfTheLastDeployment() throws Exception {
    // given
    SocketBroker broker = SocketBroker.withTopic(vertx, "t");

    // when
    WeakReference<ClassLoader> loader = deploy(broker.tcpAddress());
    deploy(broker.tcpAddress());

    // then
    Await.until(
        "the collection of the class loader",
        () -> {
          System.gc();
          return loader.get() == null;
        });
  }

  @Test
  void shouldStopItsEventLoopBeforeItsCloseReturns() throws Exception {
    // given
    String address = SocketBroker.withTopic(vertx, "t").tcpAddress();
    BlockingAdmin admin = BlockingAdmin.open(Map.of("bootstrap.servers", address));
    Promise<ContextInternal> loop = Promise.promise();
    admin.call(
        requests -> {
          requests.closed().onComplete(closed -> loop.complete(ContextInternal.current()));
          return requests.listTopics();
        });

    // when
    admin.close();

    // then
    assertThat(loop.future().await().nettyEventLoop().isTerminated()).isTrue();
  }

  private WeakReference<ClassLoader> deploy(String address) throws Exception {
    List<URL> path = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      // Unloading a second copy of this library would unregister the methods of the first.
      if (!entry.contains("netty-transport-native-epoll")) {
        path.add(Path.of(entry).toUri().toURL());
      }
    }
    ClassLoader ofContainer = Thread.currentThread().getContextClassLoader();
    try (var loader =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Thread.currentThread().setContextClassLoader(loader);
      Class<?> application = loader.loadClass(RedeployedApplication.class.getName());
      ((Callable<?>) application.getConstructor(String.class).newInstance(address)).call();
      return new WeakReference<>(loader);
    } finally {
      Thread.currentThread().setContextClassLoader(ofContainer);
    }
  }
}
