package io.millrace.endpoint.session.group;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * A registry of which stream on this node acts as which group member. A client may reconnect before
 * its old connection is known to be dead; from then on the old stream must not act as the member,
 * or the coordinator would send it what the new stream needs to know.
 *
 * <p>Bounded: by the streams that are open.
 *
 * <p>Threading: any thread.
 */
public final class MemberClaims {
  private final ConcurrentMap<Key, Claim> newest = new ConcurrentHashMap<>();

  private record Key(String group, String memberId) {}

  /** Registers a stream as this member; an earlier stream loses the claim. */
  Claim claim(String group, String memberId) {
    Claim claim = new Claim(new Key(group, memberId));
    newest.put(claim.key, claim);
    return claim;
  }

  /** A stream's right to speak as a member. */
  final class Claim {
    private final Key key;

    private Claim(Key key) {
      this.key = key;
    }

    /** Whether another stream has taken over. */
    boolean isLost() {
      return newest.get(key) != this;
    }

    /** Ends the claim. */
    void release() {
      newest.remove(key, this);
    }
  }
}
