package io.millrace.model.image;

import java.util.Map;

/**
 * The facts about a node of a cluster that decide what it would delete.
 *
 * @param settings see {@link io.millrace.model.config.RetentionSettings}
 * @param clockAhead whether its clock is more than an hour ahead of the cluster's
 */
public record NodeRetention(Map<String, String> settings, boolean clockAhead) {
  public NodeRetention {
    settings = Map.copyOf(settings);
  }
}
