package io.millrace.endpoint.session;

/**
 * The options of a subscription by URL that shape its messages.
 *
 * @param messageMaxBytes the largest message of several records, with its envelope
 */
public record UrlOptions(int messageMaxBytes, Tokens tokens) {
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
