package io.millrace.bus;

import io.millrace.model.status.PeerTraffic;

/**
 * The bus's view of the other nodes: which of them have a known address.
 *
 * <p>Threading: any thread.
 */
public interface Peers {
  /** This node's key: its id, or {@code d-<directory id>} while it has none. */
  String selfKey();

  /** Whether the address of the node with this key is known. */
  boolean hasRoute(String key);

  /** The measurements of the network to the node with this key; blank where nothing measures. */
  default PeerTraffic traffic(String key) {
    return new PeerTraffic();
  }
}
