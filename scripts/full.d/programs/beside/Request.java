package beside;

import org.apache.kafka.common.protocol.ApiKeys;

/** A request for both brokers. It has the fields of all versions; those that its version lacks are not sent. */
record Request(ApiKeys api, int version, String clientId, Fields fields) {

  Request(ApiKeys api, int version, Fields fields) {
    this(api, version, "beside", fields);
  }

  /** A copy with one more field; those that no schema has only show in the history. */
  Request with(String name, Object value) {
    return new Request(api, version, clientId, fields.with(name, value));
  }

  @Override
  public String toString() {
    return api.name + " v" + version + " " + fields;
  }
}
