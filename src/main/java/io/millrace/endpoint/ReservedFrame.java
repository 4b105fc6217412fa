package io.millrace.endpoint;

import io.millrace.bus.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;

/**
 * A frame together with the memory reserved for it, which is released with the frame's last
 * reference, wherever that is dropped: a shard that keeps a part of the frame keeps the memory
 * reserved. It has a reference count of its own, because the receive buffer's count says nothing
 * about one frame in it: the next frame keeps that buffer alive.
 *
 * <p>Threading: as any buffer; references may be released on any thread.
 */
public final class ReservedFrame extends CompositeByteBuf {
  private final Runnable releaseMemory;

  /** Takes over one reference of the bytes. */
  public ReservedFrame(
      ByteBufAllocator allocator, ByteBuf bytes, MemoryBudget.Reservation reservation) {
    this(allocator, bytes, reservation::release);
  }

  private ReservedFrame(ByteBufAllocator allocator, ByteBuf bytes, Runnable releaseMemory) {
    super(allocator, bytes.isDirect(), 1);
    this.releaseMemory = releaseMemory;
    addComponent(true, bytes);
  }

  /**
   * A receive buffer that counts with its whole capacity, as long as a frame is a view of it or
   * some of it is not decoded. Takes over one reference.
   */
  static ByteBuf ofReceived(ByteBufAllocator allocator, ByteBuf buffer, MemoryBudget budget) {
    int sizeBytes = buffer.capacity();
    budget.addBuffer(sizeBytes);
    return new ReservedFrame(allocator, buffer, () -> budget.releaseBuffer(sizeBytes));
  }

  @Override
  protected void deallocate() {
    super.deallocate();
    releaseMemory.run();
  }
}
