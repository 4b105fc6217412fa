package io.millrace.model.status;

/** The work that a replica cannot do until the object store is mended. */
public enum StoreStall {
  NONE,
  /** It is elected, and must first read from the store. */
  LEADING,
  /** It leads, and its last manifest is lost. */
  UPLOADS,
  /** It follows, and does not find its leader's uploads. */
  LOCAL_RETENTION,
  /** It leads, and has not replaced an object that the store has lost. */
  HISTORY
}
