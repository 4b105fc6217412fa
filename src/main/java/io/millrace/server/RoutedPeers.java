package io.millrace.server;

import io.millrace.bus.Peers;
import io.millrace.cluster.ClusterNode;
import io.millrace.model.status.PeerTraffic;

/** The bus's view of the other nodes, backed by the cluster's route table. */
record RoutedPeers(ClusterNode node) implements Peers {
  @Override
  public String selfKey() {
    return node.routes().selfKey();
  }

  @Override
  public boolean hasRoute(String key) {
    return node.reaches(key);
  }

  @Override
  public PeerTraffic traffic(String key) {
    return node.routes().traffic(key);
  }
}
