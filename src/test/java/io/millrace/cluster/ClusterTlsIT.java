package io.millrace.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.SettingPairs;
import io.netty.handler.ssl.OpenSslSession;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** BoringSSL between a server and a client that are made as the event bus makes its own. */
@EnabledOnOs(OS.LINUX)
class ClusterTlsIT {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void stop() {
    BusNode.await(vertx.close());
  }

  private static JsonObject optionsOf(String node) {
    ClusterTls tls =
        ClusterTls.of(
                BrokerSettings.of(
                    SettingPairs.over(
                        BusNode.tls(node), "node.id", node, "tls.engine", "boringssl")))
            .orElseThrow();
    EventBusOptions options = new EventBusOptions();
    tls.applyTo(options, tls.engine());
    return options.toJson();
  }

  /** The session of a connection that the server has closed, and so has sent its tickets on. */
  private static SSLSession visit(NetClient client, int port) {
    Promise<SSLSession> closed = Promise.promise();
    client
        .connect(port, "127.0.0.1")
        .onComplete(
            socket -> {
              SSLSession session = socket.sslSession();
              socket.closeHandler(end -> closed.complete(session)).write("x");
            },
            closed::fail);
    return BusNode.await(closed.future());
  }

  @Test
  void shouldKnowEachOtherAlsoWhenTheyConnectAgain() {
    // given
    List<SSLSession> accepted = new CopyOnWriteArrayList<>();
    int port =
        BusNode.await(
                vertx
                    .createNetServer(new NetServerOptions(optionsOf("1")))
                    .connectHandler(
                        socket -> {
                          accepted.add(socket.sslSession());
                          socket.handler(socket::end);
                        })
                    .listen(0, "127.0.0.1"))
            .actualPort();
    NetClient client =
        vertx.createNetClient(
            new NetClientOptions(optionsOf("2")).setHostnameVerificationAlgorithm(""));

    // when
    List<SSLSession> opened = List.of(visit(client, port), visit(client, port));

    // then
    assertThat(opened).hasOnlyElementsOfType(OpenSslSession.class);
    assertThat(accepted).hasOnlyElementsOfType(OpenSslSession.class);
    assertThat(opened).map(each -> PeerName.of(each).orElse("")).containsExactly("1", "1");
    assertThat(accepted).map(each -> PeerName.of(each).orElse("")).containsExactly("2", "2");
  }
}
