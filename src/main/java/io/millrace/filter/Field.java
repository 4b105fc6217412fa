package io.millrace.filter;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A part of a record that a query names.
 *
 * @param path the name of a header; or the steps into JSON, each the name of a member (a string) or
 *     the index of an element (an integer)
 * @param view in which the value is read; null for the value as written
 */
record Field(Source source, List<Object> path, @Nullable ValueView view) {
  static final Field KEY = new Field(Source.KEY, List.of());
  static final Field STORED_KEY = new Field(Source.STORED_KEY, List.of());

  enum Source {
    KEY,
    /** The bytes of the key, even if they name a schema. */
    STORED_KEY,
    VALUE,
    HEADER,
    TIMESTAMP
  }

  Field {
    path = List.copyOf(path);
  }

  Field(Source source, List<Object> path) {
    this(source, path, null);
  }

  Field in(ValueView chosen) {
    return source == Source.VALUE ? new Field(source, path, chosen) : this;
  }

  boolean isOfKey() {
    return source == Source.KEY || source == Source.STORED_KEY;
  }
}
