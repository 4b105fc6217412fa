package io.millrace.stories;

import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The network between one application and its node: a proxy on the loopback address that can be
 * cut.
 *
 * <p>Threading: any but the context's.
 */
final class Link {
  private final Context context;
  private final NetClient client;
  private final int nodePort;
  private final Set<NetSocket> sockets = new HashSet<>();
  private final NetServer server;
  private boolean isDown;

  Link(Context context, NetClient client, int nodePort) {
    this.context = context;
    this.client = client;
    this.nodePort = nodePort;
    this.server = context.owner().createNetServer().connectHandler(this::accept);
    run(done -> server.listen(0, "127.0.0.1").<Void>mapEmpty().onComplete(done));
  }

  String address() {
    return "127.0.0.1:" + server.actualPort();
  }

  private void accept(NetSocket application) {
    if (isDown) {
      application.close();
      return;
    }
    sockets.add(application.pause());
    application.closeHandler(closed -> sockets.remove(application));
    client
        .connect(nodePort, "127.0.0.1")
        .onFailure(refused -> application.close())
        .onSuccess(
            node -> {
              application.pipeTo(node).onComplete(done -> node.close());
              node.pipeTo(application).onComplete(done -> application.close());
              if (!sockets.contains(application)) {
                node.close();
              }
            });
  }

  /** Closes all connections, and refuses new ones if it stays down. */
  void cut(boolean staysDown) {
    run(
        done -> {
          isDown = staysDown;
          List.copyOf(sockets).forEach(NetSocket::close);
          done.complete();
        });
  }

  void restore() {
    run(
        done -> {
          isDown = false;
          done.complete();
        });
  }

  void close() {
    run(done -> server.close().onComplete(done));
  }

  private void run(Consumer<Promise<Void>> task) {
    Promise<Void> done = Promise.promise();
    context.runOnContext(now -> task.accept(done));
    done.future().await();
  }
}
