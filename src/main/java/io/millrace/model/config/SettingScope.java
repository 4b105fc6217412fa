package io.millrace.model.config;

/** The ways in which a broker setting can be changed. */
public enum SettingScope {
  /** Only by a restart. */
  RESTART,
  /** While the cluster runs, for all of its nodes alike. */
  CLUSTER,
  /** While the cluster runs, for all of its nodes or for one. */
  NODE
}
