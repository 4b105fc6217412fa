package beside;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** The ids that one broker made up in one sequence. The n-th id of a kind has the same alias for both brokers. */
final class Ids {

  static final Uuid NO_SUCH_TOPIC = new Uuid(7, 7);
  static final long NO_SUCH_PRODUCER = 1L << 40;
  static final int NO_SUCH_SESSION = 7;
  /** Member ids that the client makes up begin with this. */
  static final String OWN_MEMBER = "own-";

  /** Stands for an id in requests and answers. */
  record Alias(String kind, long number) {
    @Override
    public String toString() {
      return kind + "#" + number;
    }
  }

  private final Map<Alias, Object> ids = new HashMap<>();
  private final Map<String, Alias> aliases = new HashMap<>();

  Alias alias(String kind, Object id) {
    Alias alias = aliases.get(kind + id);
    if (alias == null) {
      alias = new Alias(kind, ids.keySet().stream().filter(each -> each.kind().equals(kind)).count() + 1);
      aliases.put(kind + id, alias);
      ids.put(alias, id);
    }
    return alias;
  }

  boolean knows(String kind, Object id) {
    return aliases.containsKey(kind + id);
  }

  /** The id for an alias; any other value as it is. */
  Object resolve(Object value) {
    return value instanceof Alias alias ? ids.get(alias) : value;
  }
}
