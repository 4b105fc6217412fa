package io.millrace.model.access;

import java.util.Arrays;

/** An operation that ACLs allow or deny. */
public enum Operation {
  ALL(2),
  READ(3),
  WRITE(4),
  CREATE(5),
  DELETE(6),
  ALTER(7),
  DESCRIBE(8),
  CLUSTER_ACTION(9),
  DESCRIBE_CONFIGS(10),
  ALTER_CONFIGS(11),
  IDEMPOTENT_WRITE(12),

  /** Cancelling an output. Only tickets name it; among ACLs, it is a part of WRITE. */
  CANCEL(15);

  private final byte code;

  Operation(int code) {
    this.code = (byte) code;
  }

  /** The operations that ACLs name. */
  public static Operation[] ofAcls() {
    return Arrays.stream(values()).filter(each -> each != CANCEL).toArray(Operation[]::new);
  }

  /** Its number in the Kafka protocol. */
  public byte code() {
    return code;
  }
}
