/**
 * The replicated metadata log of a cluster: a Raft group with its own files, and observers that
 * follow it without being members.
 *
 * <p>How a node uses it, as a member or an observer:
 *
 * <pre>{@code
 * RaftConfig config = new RaftConfig(directory, self, initialMembers, settings);
 * ClusterMetadataLog log =
 *     ClusterMetadataLog.open(config, files, transport, askAnotherVoter, owner, worker);  // blocks
 * serve(log.source());          // to observers, in the encoding of MetadataFetchWire
 * log.subscribe(driver);        // starts the log
 * log.changeMembers(members);   // as the controller, one member at a time
 * }</pre>
 *
 * <p>Threading: the Raft library and its files have one thread of their own; listeners and stages
 * are called on the owner thread. Data passed between the two is immutable.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.metadata.raft;
