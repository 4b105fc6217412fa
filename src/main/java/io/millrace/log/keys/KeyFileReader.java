package io.millrace.log.keys;

import io.millrace.log.DiskFile;
import io.millrace.log.TransientDiskException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one task in a {@link KeyFile}. The file is open only from the first read until the
 * task ends, so idle indexes need no file descriptors. A failure that does not pass is a {@link
 * CorruptKeyFileException}.
 *
 * <p>Threading: one thread; blocks.
 */
final class KeyFileReader implements Closeable, KeyFile.Pages<IOException> {
  private final NodeKeyIndexes node;
  private final KeyFile file;

  /** With keys in their order, these save all repeated reads even if nothing can be cached. */
  private final Map<Integer, Loaded> lastByLevel = new HashMap<>();

  private @Nullable DiskFile opened;

  private record Loaded(long address, IndexPage page) {}

  KeyFileReader(NodeKeyIndexes node, KeyFile file) {
    this.node = node;
    this.file = file;
  }

  @Override
  public IndexPage load(@Nullable IndexPage[] slots, int slot, long address) throws IOException {
    for (Loaded last : lastByLevel.values()) {
      if (last.address() == address) {
        return last.page();
      }
    }
    IndexPage page = read(address);
    lastByLevel.put(page.level(), new Loaded(address, page));
    node.onPageRead();
    node.cache().add(file, slots, slot, page);
    return page;
  }

  private IndexPage read(long address) throws IOException {
    try {
      if (opened == null) {
        opened = node.folder().disk().open(file.path(), false);
      }
      byte[] bytes = new byte[KeyFile.sizeOf(address)];
      long position = KeyFile.positionOf(address);
      opened.read(ByteBuffer.wrap(bytes), position);
      return IndexPage.parse(bytes, file.coverage().saltAt(position));
    } catch (TransientDiskException e) {
      throw e;
    } catch (IOException e) {
      throw new CorruptKeyFileException(file.path(), e);
    }
  }

  /** The keys of a range, whose pages do not enter the cache. */
  KeyCursor cursor(KeyRange range) {
    return new Cursor(range);
  }

  @Override
  public void close() throws IOException {
    if (opened != null) {
      opened.close();
    }
  }

  /** A page on the way from the root to a key, and the index of its next entry. */
  private static final class Step {
    final IndexPage page;
    int next;

    Step(IndexPage page, byte[] lowest) {
      this.page = page;
      this.next = page.ceiling(lowest);
    }
  }

  private final class Cursor extends KeyCursor {
    private final KeyRange range;
    private final ArrayDeque<Step> way = new ArrayDeque<>();

    Cursor(KeyRange range) {
      this.range = range;
    }

    @Override
    boolean advance() throws IOException {
      if (way.isEmpty()) {
        way.push(new Step(read(file.rootAddress()), range.lowest()));
      }
      while (!way.isEmpty()) {
        Step step = way.element();
        IndexPage page = step.page;
        int at = step.next++;
        if (at == page.size()) {
          way.pop();
        } else if (page.level() > 0) {
          way.push(new Step(read(page.value(at)), range.lowest()));
        } else {
          return moveTo(page.bytes(), page.from(at), page.from(at + 1), page.value(at))
              && range.contains(bytes, from, to);
        }
      }
      return false;
    }
  }
}
