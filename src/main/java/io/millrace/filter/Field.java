package io.millrace.filter;

import java.util.List;

/**
 * A part of a record that a query names.
 *
 * @param path the name of a header; or the steps into JSON, each the name of a member (a string) or
 *     the index of an element (an integer)
 */
record Field(Source source, List<Object> path) {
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

  boolean isOfKey() {
    return source == Source.KEY || source == Source.STORED_KEY;
  }
}
