package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.BrokerSettings;
import io.millrace.model.memory.MemoryPlan;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.io.File;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

class HandshakeTurnsTest {
  private final SocketMemory memory =
      new SocketMemory(new MemoryPlan(BrokerSettings.of(Map.of()), 1 << 30, 0));

  @Test
  void shouldStartTheNextTaskOnlyAfterATurnOfTheLoop() {
    // given
    EmbeddedChannel channel = new EmbeddedChannel();
    ArrayDeque<Runnable> workers = new ArrayDeque<>();
    Executor line =
        new HandshakeTurns(memory, (address, reason) -> {}).of(channel.eventLoop(), workers::add);
    List<String> done = new ArrayList<>();
    line.execute(() -> done.add("first"));
    line.execute(() -> done.add("second"));
    workers.remove().run();
    assertThat(workers).isEmpty();

    // when
    channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();

    // then
    workers.remove().run();
    assertThat(done).containsExactly("first", "second");
  }

  @Test
  void shouldFinishAHandshakeWithAClientCertificateAfterOneTurn() throws Exception {
    // given
    File ca = new File(TestTls.pem("ca", "cert"));
    ArrayDeque<Runnable> line = new ArrayDeque<>();
    HandshakeExecutor tasks = new HandshakeExecutor(line::add);
    SslHandler handler =
        SslContextBuilder.forServer(
                new File(TestTls.pem("server", "cert")), new File(TestTls.pem("server", "key")))
            .trustManager(ca)
            .clientAuth(ClientAuth.REQUIRE)
            .build()
            .newHandler(ByteBufAllocator.DEFAULT, tasks);
    EmbeddedChannel server = new EmbeddedChannel(tasks.serve(handler));
    server.freezeTime();
    EmbeddedChannel client =
        new EmbeddedChannel(
            SslContextBuilder.forClient()
                .trustManager(ca)
                .keyManager(
                    new File(TestTls.pem("client", "cert")), new File(TestTls.pem("client", "key")))
                .build()
                .newHandler(ByteBufAllocator.DEFAULT, "localhost", 1));
    client.freezeTime();
    pass(client, server);
    line.remove().run();
    pass(server, client);

    // when
    pass(client, server);

    // then
    assertThat(handler.handshakeFuture().isSuccess()).isTrue();
    client.finishAndReleaseAll();
    server.finishAndReleaseAll();
  }

  @Test
  void shouldNotCountTheWaitForItsTurnTowardTheTimeout() throws Exception {
    // given
    HandshakeExecutor tasks = new HandshakeExecutor(new ArrayDeque<Runnable>()::add);
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(false);
    SslHandler handler =
        tasks.serve(new QueuedTlsHandler(engine, false, tasks, memory, (address, reason) -> {}));
    handler.setHandshakeTimeout(1, TimeUnit.MILLISECONDS);
    tasks.execute(() -> {});
    EmbeddedChannel server = new EmbeddedChannel(handler);

    // when
    server.advanceTimeBy(1, TimeUnit.MINUTES);
    server.runPendingTasks();

    // then
    assertThat(server.isOpen()).isTrue();
    assertThat(memory.usedBytes()).isPositive();
    server.finishAndReleaseAll();
    assertThat(memory.usedBytes()).isZero();
  }

  private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
    from.runPendingTasks();
    for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
      to.writeInbound(bytes);
    }
  }
}
