package io.millrace.endpoint.session;

/**
 * The options of a subscription by URL that shape its messages.
 *
 * @param messageMaxBytes the largest message of several records, with its envelope
 * @param heartbeatMs the time between two nodeStatus messages; 0 for none
 */
public record UrlOptions(int messageMaxBytes, Tokens tokens, int heartbeatMs) {
  public UrlOptions(int messageMaxBytes, Tokens tokens) {
    this(messageMaxBytes, tokens, 0);
  }

  /** The ways in which a client gets resume tokens, besides {@code caughtUp}. */
  public enum Tokens {
    /** As the ids of server-sent events. */
    BY_TRANSPORT,
    /** Every few seconds while records flow. */
    PERIODIC,
    /** In {@code subscribed} and in each {@code records} message. */
    EACH_MESSAGE
  }
}
