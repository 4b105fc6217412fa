package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.Needs;
import java.util.Map;
import java.util.TreeMap;

/** The messages that clients of the stream protocol send, with the rights that each needs. */
public final class StreamRequests {
  private StreamRequests() {}

  public static Map<String, Needs> needs() {
    Map<String, Needs> needs = new TreeMap<>();
    new MessageHandlers(null, null, null, null, null)
        .needs()
        .forEach(
            (message, rights) -> {
              String name = message.getSimpleName();
              needs.put(Character.toLowerCase(name.charAt(0)) + name.substring(1), rights);
            });
    return needs;
  }
}
