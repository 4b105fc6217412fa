package io.millrace.model;

import java.util.Set;

/**
 * The facts that an export needs beside the list of topics.
 *
 * @param nodes the number of those that are not drained
 * @param hasRegistry whether the schema registry has its topic
 * @param isPartial whether the user may not describe some topic, or the settings of some group
 * @param automaticFactors the topics whose replication factor nobody has chosen
 * @param hiddenSettings the topics that the user may describe, but not their settings
 */
public record ClusterOutline(
    int nodes,
    boolean hasRegistry,
    boolean isPartial,
    Set<String> automaticFactors,
    Set<String> hiddenSettings) {}
