package io.millrace.endpoint.session;

import io.netty.buffer.ByteBuf;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The part of a message that is the same for many clients. It is compressed at most once.
 *
 * <p>Threading: its loop's event loop.
 */
public final class SharedBody {
  private final ByteBuf plain;
  private @Nullable ByteBuf compressed;

  /** Takes ownership of the bytes, which must not change once they were sent to a client. */
  public SharedBody(ByteBuf plain) {
    this.plain = plain;
  }

  public int sizeBytes() {
    return plain.readableBytes();
  }

  /** A view of the bytes, which the caller releases. */
  public ByteBuf plain() {
    return plain.retainedDuplicate();
  }

  /** Appends the bytes to a buffer, and returns that. */
  public ByteBuf copyTo(ByteBuf target) {
    return target.writeBytes(plain, plain.readerIndex(), plain.readableBytes());
  }

  /** A view of the compressed bytes, which the caller releases. Only the first call compresses. */
  public ByteBuf compressed(UnaryOperator<ByteBuf> compressor) {
    if (compressed == null) {
      compressed = compressor.apply(plain);
    }
    return compressed.retainedDuplicate();
  }

  public void release() {
    plain.release();
    if (compressed != null) {
      compressed.release();
    }
  }
}
