package io.millrace.client;

import io.millrace.model.config.SettingValues;

/** The names of clients. */
final class ClientNames {
  private ClientNames() {}

  /** The {@code client.id}, or else the kind of client that has such settings, with its group. */
  static String of(SettingValues values) {
    if (!values.get(ClientSettings.CLIENT_ID).isEmpty()) {
      return values.get(ClientSettings.CLIENT_ID);
    } else if (values.settings().contains(QueueWorkerSettings.MAX_LOCKED_RECORDS)) {
      return "worker-" + values.get(QueueWorkerSettings.GROUP_ID);
    } else if (values.settings().contains(ConsumerSettings.GROUP_ID)) {
      String group = values.get(ConsumerSettings.GROUP_ID);
      return group.isEmpty() ? "consumer" : "consumer-" + group;
    }
    return values.settings().contains(ProducerSettings.ACKS) ? "producer" : "admin";
  }
}
