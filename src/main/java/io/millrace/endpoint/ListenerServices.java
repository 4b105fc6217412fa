package io.millrace.endpoint;

import io.millrace.endpoint.access.ClientLogins;
import io.millrace.model.Metrics;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import io.millrace.quota.NodeQuotas;

/**
 * The dependencies that all listeners share.
 *
 * @param memory shared by all connections of the node
 * @param logins shared by all listeners of the node
 * @param quotas shared by all listeners of the node
 */
public record ListenerServices(
    SettingValues settings,
    ConnectionLimits limits,
    ConnectionMemory memory,
    ClientLogins logins,
    NodeQuotas quotas,
    Metrics metrics,
    TimeSource time) {}
