package io.millrace.pairs;

import io.millrace.pairs.Message.Stored;
import java.util.List;
import java.util.OptionalLong;

/** A user who writes and reads one topic in one {@link Way}. Calls throw what was refused. */
abstract class Client implements AutoCloseable {
  final Trial trial;
  final Login login;

  /** The trial's topic, unless a row has one of its own. */
  String topic;

  Client(Trial trial, Login login) {
    this.trial = trial;
    this.login = login;
    this.topic = trial.topic();
  }

  /**
   * A read of one partition to its end.
   *
   * @param offset the start; -1 for the first record that exists, or {@link #TABLE}
   * @param last if above 0, the start is so many records before the end
   * @param fromMs if above 0, the start is the first record that is not older
   */
  record Read(int partition, long offset, int last, boolean committed, Filter filter, long fromMs) {
    static final long TABLE = -2;

    Read(int partition, long offset, int last, boolean committed) {
      this(partition, offset, last, committed, Filter.NONE, 0);
    }

    Read with(Filter other) {
      return new Read(partition, offset, last, committed, other, fromMs);
    }

    Read since(long timestampMs) {
      return new Read(partition, offset, last, committed, filter, timestampMs);
    }

    /** The start as URLs and commands have it. */
    String from() {
      String first = fromMs > 0 ? "timestamp:" + fromMs : offset == TABLE ? "table" : "earliest";
      return last > 0 ? "last:" + last : offset < 0 ? first : Long.toString(offset);
    }

    String isolation() {
      return committed ? "committed" : "uncommitted";
    }
  }

  /** A step that may throw anything. */
  @FunctionalInterface
  interface Step {
    void run() throws Exception;
  }

  /** Writes records; returns the offset of the first, if the way tells it. */
  OptionalLong write(int partition, List<Message> messages) throws Exception {
    throw new UnsupportedOperationException("writing");
  }

  /** Writes records in a transaction and commits it; returns the offset of the first. */
  long commit(int partition, List<Message> messages) throws Exception {
    throw new UnsupportedOperationException("transactions");
  }

  abstract List<Stored> read(Read read) throws Exception;

  /**
   * Joins a group, reads committed records to the end, commits and leaves.
   *
   * @param beforeLeaving runs after the commit, if the way lets a member stay
   */
  List<Stored> readAsMember(String group, Filter filter, Step beforeLeaving) throws Exception {
    throw new UnsupportedOperationException("groups");
  }

  @Override
  public void close() {}
}
