package io.millrace.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The handler that names this node's cluster on a connection to another node, once and ahead of all
 * requests. The greeting is a frame without a body, whose sender is the cluster id. Nobody consumes
 * its address, so earlier releases drop it.
 *
 * <p>Threading: the connection's event loop.
 */
final class BusGreeting extends ChannelOutboundHandlerAdapter {
  static final String ADDRESS = "node.cluster";

  private final PeerClusters clusters;
  private final Predicate<Channel> leadsToNode;
  private boolean isDone;

  /**
   * @param leadsToNode tells the bus's connections from those of other clients in this process
   */
  BusGreeting(PeerClusters clusters, Predicate<Channel> leadsToNode) {
    this.clusters = clusters;
    this.leadsToNode = leadsToNode;
  }

  /** Each write of the bus is a whole frame, so the greeting can go before any of them. */
  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // The promises report the results.
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    Optional<String> own = isDone ? Optional.empty() : clusters.own();
    if (own.isPresent()) {
      isDone = true;
      if (leadsToNode.test(ctx.channel())) {
        ctx.write(frame(own.get(), ADDRESS)).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      }
    }
    ctx.write(message, promise);
  }

  /** A frame without a body, in the layout that {@link BusFrameCheck} reads. */
  static ByteBuf frame(String sender, String address) {
    ByteBuf frame = Unpooled.buffer().writeInt(0);
    frame.writeByte(BusFrameCheck.WIRE_VERSION).writeByte(BusFrameCheck.USER_CODEC);
    text(frame, "millrace").writeByte(0);
    text(frame, address).writeInt(0);
    text(frame, sender).writeInt(BusFrameCheck.NO_HEADERS);
    return frame.setInt(0, frame.readableBytes() - Integer.BYTES);
  }

  /** The address of a frame that this node writes, other than a ping. */
  static String addressOf(ByteBuf frame) {
    ByteBuf fields = frame.duplicate().skipBytes(Integer.BYTES + 2); // Length, version and codec.
    fields.skipBytes(fields.readInt() + 1); // The codec's name, and the flag of a broadcast.
    return fields.readCharSequence(fields.readInt(), StandardCharsets.UTF_8).toString();
  }

  private static ByteBuf text(ByteBuf frame, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return frame.writeInt(bytes.length).writeBytes(bytes);
  }
}
