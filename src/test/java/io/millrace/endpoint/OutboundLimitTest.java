package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class OutboundLimitTest {
  private static final int MEMORY_BYTES = 4 << 20;
  private static final int MESSAGE_BYTES = 10_000;

  private final OutgoingMemory memory = new OutgoingMemory(MEMORY_BYTES);
  private final List<Connection> connections = new ArrayList<>();

  /** A connection whose peer reads when the test flushes it. */
  private final class Connection {
    final EmbeddedChannel channel = new EmbeddedChannel();
    final OutboundLimit limit = OutboundLimit.of(channel, memory, 1 << 18);
    int messages;
    int wakings;

    Connection() {
      connections.add(this);
      channel.freezeTime();
      channel
          .pipeline()
          .addLast(
              new ChannelInboundHandlerAdapter() {
                @Override
                public void channelWritabilityChanged(ChannelHandlerContext context) {
                  if (limit.isWritable()) {
                    wakings++;
                  }
                }
              });
    }

    /** As a reader of a backlog does. */
    void fill() {
      while (limit.isWritable()) {
        channel.write(Unpooled.wrappedBuffer(new byte[MESSAGE_BYTES]));
        messages++;
      }
    }

    void read() {
      channel.flush();
      channel.releaseOutbound();
      channel.runPendingTasks();
    }
  }

  @AfterEach
  void shouldCountNothingOnceAllAreClosed() {
    connections.forEach(one -> one.channel.close());
    connections.forEach(one -> one.channel.finishAndReleaseAll());
    assertThat(memory.waitingBytes()).isZero();
  }

  private List<Connection> fill(int count) {
    List<Connection> filled = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Connection connection = new Connection();
      connection.fill();
      filled.add(connection);
    }
    return filled;
  }

  @Test
  void shouldGiveOneConnectionAllThatItsSettingAllows() {
    // when
    Connection only = fill(1).get(0);

    // then
    assertThat((long) only.messages * MESSAGE_BYTES).isBetween(250_000L, 270_000L);
  }

  @Test
  void shouldShareMemoryAmongThoseWhoDoNotRead() {
    // when
    List<Connection> slow = fill(200);

    // then
    assertThat(slow).allMatch(one -> one.messages > 0);
    assertThat(memory.waitingBytes()).isLessThanOrEqualTo(MEMORY_BYTES);
  }

  @Test
  void shouldWriteNoMoreThanTheMemoryAndGoOnOnceSomebodyHasRead() {
    // given
    List<Connection> slow = fill(1_000);
    Connection last = slow.get(slow.size() - 1);
    assertThat(last.messages).isZero();
    assertThat(memory.waitingBytes()).isLessThanOrEqualTo(MEMORY_BYTES + MESSAGE_BYTES);

    // when
    slow.get(0).read();
    slow.forEach(one -> one.channel.runPendingTasks());

    // then
    assertThat(last.wakings).isEqualTo(1);
  }

  @Test
  void shouldTellAConnectionWhenItIsDownToHalfOfItsShare() {
    // given
    fill(100);
    Connection one = fill(1).get(0);

    // when
    one.read();

    // then
    assertThat(one.wakings).isPositive();
    assertThat(one.limit.messageBytes()).isBetween(8_192, 65_536);
  }

  @Test
  void shouldNotCountSmallAnswers() {
    // given
    Connection one = new Connection();

    // when
    one.channel.write(Unpooled.wrappedBuffer(new byte[100]));
    boolean writable = one.limit.isWritable();

    // then
    assertThat(writable).isTrue();
    assertThat(memory.waitingBytes()).isZero();
  }
}
