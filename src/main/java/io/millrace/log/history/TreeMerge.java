package io.millrace.log.history;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** The merge of consecutive index files, which holds one page of each. */
final class TreeMerge implements IndexFiles.Content, Closeable {
  private final Disk disk;
  private final List<Source> sources = new ArrayList<>();
  private final List<DiskFile> opened = new ArrayList<>();
  private final List<IndexPart> parts;
  private final BiConsumer<IndexPart, IOException> onUnreadable;

  private record Source(IndexPart part, TreeCursor cursor) {}

  TreeMerge(Disk disk, List<IndexPart> parts, BiConsumer<IndexPart, IOException> onUnreadable) {
    this.disk = disk;
    this.parts = parts;
    this.onUnreadable = onUnreadable;
  }

  @Override
  public void writeTo(TreeWriter writer) throws IOException {
    for (IndexPart part : parts) {
      Source source = open(part);
      sources.add(source);
      advance(source);
    }
    while (!sources.isEmpty()) {
      // Of equal terms the oldest file's comes first, which keeps the addresses in order.
      Source least = sources.get(0);
      for (int i = 1; i < sources.size(); i++) {
        least = sources.get(i).cursor.isBelow(least.cursor) ? sources.get(i) : least;
      }
      least.cursor.copyGroupTo(writer);
      advance(least);
    }
  }

  private Source open(IndexPart part) throws IOException {
    try {
      DiskFile file = disk.open(part.path(), false);
      opened.add(file);
      return new Source(part, part.cursor(file));
    } catch (IOException e) {
      onUnreadable.accept(part, e);
      throw e;
    }
  }

  private void advance(Source source) throws IOException {
    try {
      if (!source.cursor.nextGroup()) {
        sources.remove(source);
      }
    } catch (IOException e) {
      onUnreadable.accept(source.part, e);
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    for (DiskFile file : opened) {
      file.close();
    }
  }
}
