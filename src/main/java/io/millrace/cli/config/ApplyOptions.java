package io.millrace.cli.config;

import io.millrace.cli.apply.Cluster;
import io.millrace.cli.apply.ClusterFile;
import io.millrace.cli.apply.Plan;
import io.millrace.cli.apply.Surroundings;
import io.millrace.cli.common.ExitCode;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.image.MovedKeys;
import io.millrace.model.system.UserText;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that {@code apply} and {@code serve --apply} share, and the run that they govern. */
public final class ApplyOptions {
  @Option(
      names = "--prune",
      description = "Remove ACLs, quotas and settings that are missing from the file's sections.")
  private boolean prunes;

  @Option(
      names = "--allow-deletion",
      description = "Also apply changes that delete records, such as a shorter retention.")
  private boolean allowsDeletion;

  @Option(
      names = "--force-partitions",
      description =
          "Also add partitions to compacted topics, which keep the old value of each key that moves.")
  private boolean forcesPartitions;

  @Option(
      names = "--password-dir",
      paramLabel = "DIR",
      description = "A directory with one password file per user, named after the user.")
  private @Nullable Path passwords;

  @Option(
      names = "--strict",
      description = "Fail without making changes if the plan has a warning.")
  private boolean isStrict;

  public boolean isAnyGiven() {
    return isStrict || prunes || allowsDeletion || forcesPartitions || passwords != null;
  }

  public ClusterFile read(List<Path> paths) {
    if (passwords != null && !Files.isDirectory(passwords)) {
      throw new StreamException(
          ErrorCode.NOT_FOUND, "--password-dir " + passwords + " is no folder");
    }
    Map<String, String> texts = new LinkedHashMap<>();
    paths.forEach(path -> filesOf(path).forEach(file -> texts.put(file.toString(), text(file))));
    return new ClusterFile(texts, new Beside(paths.get(0), passwords));
  }

  /**
   * A file, or the YAML files below a folder. Hidden ones are left out: a mounted ConfigMap has its
   * files there too.
   */
  private static List<Path> filesOf(Path path) {
    if (!Files.isDirectory(path)) {
      return List.of(path);
    }
    try (Stream<Path> all = Files.walk(path, FileVisitOption.FOLLOW_LINKS)) {
      List<Path> files =
          all.filter(file -> !Files.isDirectory(file) && file.toString().matches(".*\\.ya?ml"))
              .filter(
                  file -> !(File.separator + path.relativize(file)).contains(File.separator + "."))
              .sorted()
              .toList();
      if (files.isEmpty()) {
        throw new StreamException(
            ErrorCode.NOT_FOUND, "the folder " + path + " has no .yaml or .yml file");
      }
      return files;
    } catch (IOException | UncheckedIOException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, "cannot list " + path + ": " + e.getMessage(), e);
    }
  }

  /** Prints the plan and follows it; returns the exit code. */
  public int apply(
      ClusterFile file, Cluster cluster, boolean dryRun, PrintWriter out, PrintWriter err) {
    Plan plan = file.plan(cluster, prunes, dryRun);
    plan.warnings().forEach(warning -> err.println("warning: " + warning));
    if (dryRun) {
      plan.notes().forEach(note -> err.println("note: " + note));
    }
    if (isStrict && !plan.warnings().isEmpty()) {
      plan.lines().forEach(out::println);
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION, "nothing was changed, since --strict allows no warning");
    }
    if (plan.size() == 0) {
      out.println("no changes");
      return ExitCode.OK;
    }
    plan.lines().forEach(out::println);
    String changes = plan.size() + (plan.size() == 1 ? " change" : " changes");
    boolean isRefused = !plan.deletions().isEmpty() && !allowsDeletion;
    boolean movesKeys = !plan.movedKeys().isEmpty() && !forcesPartitions;
    if (dryRun) {
      String flags =
          (isRefused ? " --allow-deletion" : "") + (movesKeys ? " --force-partitions" : "");
      out.println("would make " + changes + (flags.isEmpty() ? "" : ", but only with" + flags));
      return ExitCode.DIFFERS;
    } else if (movesKeys) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "nothing was changed, since %s; to continue, add --force-partitions"
              .formatted(MovedKeys.reason(plan.movedKeys().get(0))));
    } else if (isRefused) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "nothing was changed, since the plan deletes records (see its lines with !); to"
              + " continue, add --allow-deletion");
    }
    plan.execute();
    out.println("made " + changes);
    return ExitCode.OK;
  }

  private static String text(Path file) {
    try {
      return file.toString().equals("-") ? UserText.read(System.in) : UserText.read(file);
    } catch (NoSuchFileException e) {
      throw new StreamException(ErrorCode.NOT_FOUND, "there is no file " + file, e);
    } catch (IOException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "cannot read %s: %s"
              .formatted(
                  file, e instanceof AccessDeniedException ? "permission denied" : e.getMessage()),
          e);
    }
  }

  /** The surroundings of a file on this machine. */
  private record Beside(Path origin, @Nullable Path folder) implements Surroundings {
    @Override
    public Surroundings of(String clusterFile) {
      return new Beside(Path.of(clusterFile), folder);
    }

    @Override
    public String file(String path) {
      return text(origin.toAbsolutePath().resolveSibling(path(path)));
    }

    @Override
    public Optional<String> variable(String name) {
      return Optional.ofNullable(System.getenv(name)).map(text -> UserText.decoded(text, name));
    }

    @Override
    public Optional<String> passwordFileOf(String user) {
      return Optional.ofNullable(folder)
          .map(in -> in.resolve(path(user)))
          .filter(file -> Objects.equals(file.getParent(), folder) && !Files.notExists(file))
          .map(ApplyOptions::text);
    }

    private static Path path(String text) {
      try {
        return Path.of(text);
      } catch (InvalidPathException e) {
        throw new StreamException(
            ErrorCode.INVALID_CONFIG, "not the name of a file: " + e.getMessage(), e);
      }
    }
  }
}
