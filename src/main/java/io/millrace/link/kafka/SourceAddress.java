package io.millrace.link.kafka;

/** The Kafka listener of one of a source's brokers. */
record SourceAddress(String host, int port) {
  /** Reads {@code HOST:PORT}, as the settings of a link have checked it. */
  static SourceAddress parse(String text) {
    int colon = text.lastIndexOf(':');
    return new SourceAddress(
        text.substring(0, colon).replaceAll("[\\[\\]]", ""),
        Integer.parseInt(text.substring(colon + 1)));
  }

  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
