package io.millrace.log.keys;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;

/** The keys of a range in several files and lists, each once, with its latest version. */
final class MergedCursor extends KeyCursor implements Closeable {
  private final List<KeyFileReader> readers = new ArrayList<>();
  private final List<KeyCursor> unstarted = new ArrayList<>();
  private final PriorityQueue<KeyCursor> sources = new PriorityQueue<>(KeyCursor::compareKey);

  MergedCursor(NodeKeyIndexes node, List<KeyFile> files, List<KeyList> lists, KeyRange range) {
    for (KeyFile file : files) {
      KeyFileReader reader = new KeyFileReader(node, file);
      readers.add(reader);
      unstarted.add(reader.cursor(range));
    }
    lists.forEach(list -> unstarted.add(list.sorted(range)));
  }

  @Override
  boolean advance() throws IOException {
    while (!unstarted.isEmpty()) {
      putBack(unstarted.remove(unstarted.size() - 1));
    }
    KeyCursor first = sources.poll();
    if (first == null) {
      return false;
    }
    moveTo(first.bytes, first.from, first.to, first.version);
    while (!sources.isEmpty() && compareKey(sources.element()) == 0) {
      KeyCursor same = sources.remove();
      version = Math.max(version, same.version);
      putBack(same);
    }
    putBack(first);
    return true;
  }

  private void putBack(KeyCursor source) throws IOException {
    if (source.advance()) {
      sources.add(source);
    }
  }

  @Override
  public void close() throws IOException {
    for (KeyFileReader reader : readers) {
      reader.close();
    }
  }
}
