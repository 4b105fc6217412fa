package io.millrace.cli.cluster;

import io.millrace.cli.setup.StartCheck;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A reader of a broker's settings, which {@code Main} provides as it does a {@link
 * io.millrace.cli.common.ServerStarter}.
 */
public interface SettingsReader extends StartCheck {
  /**
   * Returns the given values by their own names, also those that were given by Kafka's names. Each
   * is valid by itself.
   *
   * @param flags settings as {@code name=value}, which override the file
   * @throws io.millrace.model.StreamException INVALID_CONFIG with a line for each problem
   */
  Map<String, String> read(Optional<Path> configFile, List<String> flags);
}
