package io.millrace.model.config;

/** The places that the value of a setting can come from; an earlier one wins over a later one. */
public enum SettingSource {
  /** Set for one topic. */
  TOPIC,
  /** Set for one group. */
  GROUP,
  /** Set for this node while it ran, and kept in the metadata log. */
  NODE,
  /** Set for the cluster while it ran, and kept in the metadata log. */
  CLUSTER,
  /**
   * Given to another node at its start, or to this one earlier, and it keeps more; see {@link
   * RetentionSettings}.
   */
  OTHER_NODE,
  /** Given to this node at its start: in its file, its environment or a flag. */
  START,
  /** Built in. */
  DEFAULT
}
