package io.millrace.stories;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * An application that shows a table object of one client.
 *
 * <p>Threading: its story's. The listener is called on any one thread.
 */
interface TableApplication {
  /**
   * The table that it shows at first.
   *
   * @param keys null for all
   * @param where null for all
   * @param ticket null for none
   */
  record Wish(String topic, List<String> keys, String where, String ticket) {}

  interface Listener {
    /** The table has changed. A row's name is its partition, a slash and its key. */
    void onRows(Supplier<Map<String, String>> valuesByName);

    void onEnd(String reason);
  }

  /** Opens the table, with little credit, and does not wait. */
  void show(Wish wish) throws Exception;

  /** Changes the keys, and does not wait. */
  void setKeys(List<String> keys) throws Exception;

  /** Waits until the table is complete, and tells the listener its rows. */
  void awaitRows() throws Exception;

  /** Ends the client. */
  void close() throws Exception;
}
