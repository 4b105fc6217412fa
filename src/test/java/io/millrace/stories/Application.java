package io.millrace.stories;

import java.util.List;

/**
 * An application that reads and writes through the public API of one client. It keeps the place
 * that its last reader reported, as it would in a database.
 *
 * <p>Threading: its story's. The listener is called on any one thread.
 */
interface Application {
  enum Start {
    DEFAULT,
    EARLIEST,
    TIMESTAMP,
    /** The last record of each partition. */
    COUNT,
    TABLE
  }

  enum Commits {
    AUTOMATICALLY,
    BY_HAND,
    NEVER
  }

  /** The ways to end a subscription. Java takes all but the last alike. */
  enum Stop {
    /** The loop finishes its record. */
    FINISH,
    CLOSE_READER,
    RETURN,
    THROW,
    CLOSE_CLIENT
  }

  /**
   * The settings of an application.
   *
   * @param group null outside groups
   * @param savesPositions whether it continues from positions, and not from a token
   * @param credit the records that may wait in its client
   */
  record Settings(
      Start start,
      long timestampMs,
      String group,
      Commits commits,
      boolean isStatic,
      boolean savesPositions,
      int credit) {}

  /** A subscription: either topics or a pattern, and a condition or null. */
  record Wish(List<String> topics, String pattern, String where) {}

  interface Listener {
    void onRecord(String topic, int partition, int offset, String key, String value);

    /** The loop has thrown or broken off at its last record, which must come again. */
    void onUnhandled(String topic, int partition, int offset);

    void onGap(String topic, int partition, long fromOffset, long toOffset, String cause);

    /** The application forgets its rows. */
    void onReset();

    /** The subscription has ended by itself. */
    void onEnd(String reason);
  }

  /** Subscribes from the saved place, if there is one, and does not wait. */
  void subscribe(Wish wish) throws Exception;

  /** Waits until the subscription has begun and returns null, or returns the error's name. */
  String awaitReady() throws Exception;

  /** The number of partitions that it has. */
  int partitions() throws Exception;

  /** Lets it take about so many more records. */
  void allow(int records) throws Exception;

  /** Lets its callback throw for the next record. */
  void failOnce() throws Exception;

  /** Sends records without waiting in between, all from one buffer, and then awaits them. */
  void send(List<Written> records) throws Exception;

  /** Commits an offset; returns false if the member has lost the partition meanwhile. */
  boolean commit(String topic, int partition, int offset) throws Exception;

  /** Ends the subscription, and saves the place that its reader then reports. */
  void stop(Stop way) throws Exception;

  /** Ends the client. */
  void close() throws Exception;
}
