package io.millrace.cli.common;

import io.millrace.client.ClientSettings;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.UserText;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The named profiles of a user. Each is a file {@code millrace/profiles/NAME.properties} in the
 * configuration folder, with client settings. The file {@code current} there names the one in use.
 */
public final class Profiles {
  public static final String VARIABLE = "MILLRACE_PROFILE";
  public static final String REGISTRY = "schema.registry.url";
  public static final String ADDRESS = ClientSettings.BOOTSTRAP_SERVERS.name();
  private static final String SUFFIX = ".properties";

  private final Path folder;
  private final boolean hasPlace;

  /**
   * @param registry null for that of the broker
   */
  public record Profile(
      String name, Path file, Map<String, String> settings, @Nullable String registry) {
    public String address() {
      return settings.getOrDefault(ADDRESS, "");
    }
  }

  public Profiles(Map<String, String> environment) {
    this.folder = SavedClientSettings.file(environment).resolveSibling("profiles");
    this.hasPlace = SavedClientSettings.hasPlace(environment);
  }

  private Path file(String name) {
    if (!name.matches("\\w[\\w.-]{0,99}")) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "'%s' cannot name a profile: use letters, digits, '.', '_' and '-'"
              .formatted(Escapes.show(name)));
    }
    return folder.resolve(name + SUFFIX);
  }

  private Path existing(String name) {
    if (Files.notExists(file(name))) {
      throw new StreamException(
          ErrorCode.NOT_FOUND,
          "there is no profile '%s'; 'millrace profile list' shows all".formatted(name));
    }
    return file(name);
  }

  public Profile read(String name) {
    Map<String, String> settings = SavedClientSettings.readFile(existing(name));
    String registry = settings.remove(REGISTRY);
    if (settings.getOrDefault(ADDRESS, "").isBlank()) {
      throw new StreamException(ErrorCode.INVALID_CONFIG, file(name) + " has no " + ADDRESS);
    }
    return new Profile(name, file(name), settings, registry);
  }

  public List<Profile> all() throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(each -> String.valueOf(each.getFileName()))
          .filter(each -> each.endsWith(SUFFIX))
          .sorted()
          .map(each -> read(each.substring(0, each.length() - SUFFIX.length())))
          .toList();
    }
  }

  /** The name of the profile in use; empty for none. */
  public String current() {
    Path file = folder.resolve("current");
    try {
      return Files.exists(file) ? UserText.read(file).strip() : "";
    } catch (IOException e) {
      throw new StreamException(ErrorCode.INVALID_CONFIG, file + " cannot be read: " + e, e);
    }
  }

  /**
   * @param name empty for none
   */
  public void use(String name) throws IOException {
    Files.writeString(createFolder().resolve("current"), name + "\n");
  }

  private Path createFolder() throws IOException {
    if (!hasPlace) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "this user has no home directory to keep profiles in; set HOME or XDG_CONFIG_HOME to a writable folder");
    }
    try {
      return Files.createDirectories(folder);
    } catch (FileSystemException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "the folder of profiles, %s, cannot be created (%s); if this user has no home directory, set HOME or XDG_CONFIG_HOME to a writable folder"
              .formatted(folder, e),
          e);
    }
  }

  /** Writes a new profile, which only its owner can read. */
  public Path create(String name, Map<String, String> settings) throws IOException {
    Path file = file(name);
    if (Files.exists(file)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "profile '%s' exists; delete it first, or edit %s".formatted(name, file));
    }
    createFolder();
    if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
    Properties lines = new Properties();
    lines.putAll(settings);
    try (Writer out = Files.newBufferedWriter(file)) {
      lines.store(out, null);
    }
    return file;
  }

  public void delete(String name) throws IOException {
    Files.delete(existing(name));
    if (current().equals(name)) {
      use("");
    }
  }
}
