package io.millrace.cli.apply;

/** A part of a cluster file. Its constructor has checked all that needs no cluster. */
interface Section {
  /** Adds what differs in the cluster to the plan, and changes nothing. */
  void plan(Cluster cluster, Plan plan);
}
