package io.millrace.cli.setup;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The arguments of one run of {@code cluster setup}.
 *
 * @param hosts each as {@code HOST} or {@code ID=HOST}
 * @param settings valid broker settings for the folders that are written
 * @param adopted the existing node on the first host
 */
public record SetupRequest(
    List<String> hosts, Map<String, String> settings, Optional<Adopted> adopted, boolean renews) {

  /** An existing node, with the absolute path of its data directory. */
  public record Adopted(int id, Path data) {}
}
