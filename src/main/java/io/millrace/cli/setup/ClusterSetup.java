package io.millrace.cli.setup;

import static io.millrace.model.config.ClusterSettings.CLUSTER_PORT;
import static io.millrace.model.config.ListenerSettings.TCP_PORT;

import io.millrace.cli.setup.Authority.Kind;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.ShellCommand;
import io.millrace.model.system.UserText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One run of {@code cluster setup} on its directory. A node's settings are written last, so a run
 * that is repeated completes the folder of one that was interrupted.
 */
public final class ClusterSetup {
  private static final String PLAN = "setup.json";
  private static final String AUTHORITIES = "authorities";

  private final Path root;
  private final Instant now;
  private final Consumer<String> report;
  private final FolderCheck check;
  private final FolderChanges folders;

  /**
   * @param reader returns the settings in a file, as a node reads them
   * @param report gets the lines for the user
   */
  public ClusterSetup(
      Path root,
      Instant now,
      Function<Path, Map<String, String>> reader,
      StartCheck start,
      Consumer<String> report) {
    this.root = root;
    this.now = now;
    this.report = report;
    this.check = new FolderCheck(root, start);
    this.folders = new FolderChanges(root, reader, check, report);
  }

  /**
   * Changes settings in all folders, and removes nodes. The plan is written last, so a run that is
   * repeated completes one that was interrupted.
   *
   * @throws StreamException INVALID_CONFIG if the change or the directory is wrong
   */
  public void change(SetupChange given) throws IOException {
    SetupPlan before = readPlan();
    if (before.nodes().isEmpty()) {
      throw noSetup();
    }
    SetupChange change = before.withoutRepeated(given);
    SetupPlan plan = before.with(change);
    List<PlannedNode> gone =
        before.nodes().stream().filter(node -> change.removed().contains(node.id())).toList();
    List<PlannedNode> restarted = folders.apply(before, plan, change.names());
    if (!gone.isEmpty()) {
      new ClientFiles(root, before, plan, report)
          .write(Authority.pem(Kind.LISTENERS, root.resolve(AUTHORITIES)), password(false));
    }
    SetupFiles.writeSecret(root.resolve(PLAN), plan.toJson());
    folders.reportMissingFiles(plan, restarted);
    folders.reportProblems(plan);
    reportPublicSecrets(plan);
    for (PlannedNode node : gone) {
      report.accept(
          "removed: node %s on %s. Delete %s and its copies once the node is drained and stopped."
              .formatted(node.id(), node.host().name(), folder(node)));
    }
    if (!gone.isEmpty()) {
      report.accept("Copy each changed file to its node. The new seeds need no restart.");
      report.accept(
          "Give applications the new addresses in " + root.resolve(ClientFiles.FOLDER) + ".");
    }
    if (!restarted.isEmpty()) {
      report.accept("Copy each changed file to its node, and restart these nodes one at a time:");
      restarted.forEach(
          node -> report.accept("  node %s on %s".formatted(node.id(), node.host().name())));
    }
  }

  private StreamException noSetup() {
    return invalid(root + " has no setup; name an existing one, or the hosts of a new one");
  }

  /** The folder of a removed node has the certificates and settings of its former host. */
  private void requireNoFormerFolder(SetupPlan before, SetupPlan plan) {
    for (PlannedNode node : plan.nodes()) {
      if (before.removed().contains(node.id())
          && !before.nodes().contains(node)
          && Files.exists(folder(node))) {
        throw invalid(
            folder(node)
                + " belongs to a removed node; delete it, or give the new node another id");
      }
    }
  }

  /** A run that gives no settings and creates no folder is not refused, so that it can renew. */
  private void requireStartable(SetupPlan before, SetupPlan plan) {
    for (PlannedNode node : plan.nodes()) {
      if (!plan.settings().equals(before.settings())
          || Files.notExists(folder(node).resolve(NodeSettings.FILE))) {
        check.requireStartable(plan, node);
      }
    }
  }

  /**
   * Writes what the directory lacks, and renews certificates if the request says so.
   *
   * @throws StreamException INVALID_CONFIG if the request or the directory is wrong
   */
  public void run(SetupRequest request) throws IOException, InterruptedException {
    SetupPlan before = readPlan();
    SetupPlan plan = before.with(request);
    if (plan.nodes().isEmpty()) {
      throw noSetup();
    }
    requireNoFormerFolder(before, plan);
    requireStartable(before, plan);
    boolean isNew =
        Files.notExists(root.resolve(ClientFiles.FOLDER))
            && plan.nodes().stream().allMatch(node -> Files.notExists(folder(node)));
    if (isNew) {
      SetupFiles.writeSecret(SetupFiles.privateFolder(root).resolve(PLAN), plan.toJson());
    }
    Authority listeners = Authority.open(Kind.LISTENERS, root.resolve(AUTHORITIES), isNew, now);
    Authority nodes = Authority.open(Kind.NODES, root.resolve(AUTHORITIES), isNew, now);
    String password = password(isNew);
    SetupFiles.writeSecret(root.resolve(PLAN), plan.toJson());
    new ClientFiles(root, before, plan, report).write(listeners.pem(), password);
    List<PlannedNode> created = new ArrayList<>();
    for (PlannedNode node : plan.nodes()) {
      if (Files.notExists(folder(node).resolve(NodeSettings.FILE))) {
        create(plan, node, listeners, nodes, password);
        created.add(node);
      } else if (request.renews()) {
        renew(node, listeners);
        renew(node, nodes);
      } else {
        report.accept("unchanged: %s for %s".formatted(folder(node), node.host().name()));
      }
    }
    folders.reportMissingFiles(plan, created);
    folders.reportProblems(plan);
    reportUntrusted(plan, listeners);
    reportPublicSecrets(plan);
    if (created.size() < plan.nodes().size() && !plan.settings().equals(before.settings())) {
      report.accept("The new settings apply only to folders that are created from now on.");
      report.accept("To change all folders, repeat --set or --config without a host and --renew.");
    } else if (!created.isEmpty()) {
      folders.reportEdits(
          plan, plan.nodes().stream().filter(node -> !created.contains(node)).toList());
    }
    if (isNew) {
      report.accept("This is a new setup. Its nodes cannot join those of another directory.");
      if (request.adopted().isEmpty()) {
        report.accept("They start empty, unless data.dir or --adopt names existing data.");
      }
    } else if (plan.nodes().size() > before.nodes().size()) {
      report.accept(
          "The setup now has %s nodes. If a host is misspelled, take its node out with --remove ID."
              .formatted(plan.nodes().size()));
    }
    if (request.renews() && !isNew) {
      report.accept(
          "Copy each folder's new .pem and .key files to its node, which reloads them within 10 s.");
      // The folder of a running node is written again if it was moved there.
      created.removeAll(before.nodes());
    }
    if (!created.isEmpty()) {
      advise(plan, created, listeners);
    } else if (!request.renews()) {
      report.accept(
          "No node was added. To add one on the same host, name that host once for each of its nodes.");
    }
  }

  private SetupPlan readPlan() throws IOException {
    Path file = root.resolve(PLAN);
    if (Files.exists(file)) {
      String text = SetupFiles.read(file, UserText::read);
      try {
        return SetupPlan.fromJson(text);
      } catch (RuntimeException e) {
        String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
        throw new StreamException(
            ErrorCode.INVALID_CONFIG, file + " is corrupt; correct or restore it: " + reason, e);
      }
    }
    if (Files.exists(root) && !isEmptyFolder(root)) {
      throw invalid(root + " exists, but has no " + PLAN + "; name a new or empty directory");
    }
    return SetupPlan.EMPTY;
  }

  private static boolean isEmptyFolder(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      return false;
    }
    try (Stream<Path> files = Files.list(path)) {
      return files.findAny().isEmpty();
    }
  }

  private String password(boolean isNew) throws IOException {
    Path file = root.resolve(NodeSettings.PASSWORD);
    if (isNew && Files.notExists(file)) {
      SetupFiles.writeSecret(file, SetupFiles.newPassword() + "\n");
    }
    String password = SetupFiles.read(Authority.existing(file), UserText::password);
    UserText.passwordWarning(password, "in " + file)
        .ifPresent(warning -> report.accept("warning: " + warning));
    return password;
  }

  private Path folder(PlannedNode node) {
    return root.resolve(node.folder());
  }

  private void create(
      SetupPlan plan, PlannedNode node, Authority listeners, Authority nodes, String password)
      throws IOException, InterruptedException {
    Path folder = SetupFiles.privateFolder(folder(node));
    for (Authority authority : List.of(listeners, nodes)) {
      if (Files.notExists(folder.resolve(authority.kind().certificateFile))) {
        var _ = authority.issue(node, folder);
      }
    }
    if (Files.notExists(folder.resolve(NodeSettings.NODES_AUTHORITY))) {
      SetupFiles.writePublic(folder.resolve(NodeSettings.NODES_AUTHORITY), nodes.pem());
    }
    SetupFiles.writeSecret(folder.resolve(NodeSettings.PASSWORD), password + "\n");
    // A given setting may have credentials in a URL.
    SetupFiles.writeSecret(folder.resolve(NodeSettings.FILE), NodeSettings.yaml(plan, node));
    report.accept("created: %s for %s".formatted(folder, node.host().name()));
  }

  private void renew(PlannedNode node, Authority authority)
      throws IOException, InterruptedException {
    Path file = folder(node).resolve(authority.kind().certificateFile);
    if (Files.exists(file) && !authority.hasIssued(file)) {
      report.accept("not renewed: " + file + " is from another authority");
    } else {
      Instant end = authority.issue(node, folder(node));
      report.accept("renewed: " + file + " until " + LocalDate.ofInstant(end, ZoneOffset.UTC));
    }
  }

  /** Names the generated certificates that clients refuse since the user has replaced their CA. */
  private void reportUntrusted(SetupPlan plan, Authority listeners) throws IOException {
    Path trusted = root.resolve(ClientFiles.FOLDER).resolve(ClientFiles.AUTHORITY);
    if (listeners.isIn(trusted)) {
      return;
    }
    for (PlannedNode node : plan.nodes()) {
      Path file = folder(node).resolve(listeners.kind().certificateFile);
      if (Files.exists(file) && listeners.hasIssued(file)) {
        report.accept(
            "not trusted: %s is from the setup's CA, which %s lacks; replace it and its key with your own"
                .formatted(file, trusted));
      }
    }
  }

  /** The modes are left as they are, since a node that runs as another user may need them. */
  private void reportPublicSecrets(SetupPlan plan) throws IOException {
    List<Path> secrets = new ArrayList<>(List.of(root.resolve(NodeSettings.PASSWORD)));
    for (Kind kind : Kind.values()) {
      secrets.add(root.resolve(AUTHORITIES).resolve(kind.ownKeyFile()));
      plan.nodes().forEach(node -> secrets.add(folder(node).resolve(kind.keyFile)));
    }
    plan.nodes().forEach(node -> secrets.add(folder(node).resolve(NodeSettings.PASSWORD)));
    List<String> exposed = new ArrayList<>();
    for (Path secret : secrets) {
      if (SetupFiles.isPublic(secret)) {
        exposed.add(quoted(secret));
      }
    }
    if (!exposed.isEmpty()) {
      report.accept(
          "Other users can read keys or passwords. Make them private, also in their copies:");
      report.accept("  chmod 600 " + String.join(" ", exposed));
    }
  }

  private void advise(SetupPlan plan, List<PlannedNode> created, Authority listeners) {
    report.accept("");
    report.accept("Start each new node on its host, with a copy of its folder:");
    for (PlannedNode node : created) {
      report.accept("  millrace serve --config " + quoted(folder(node).resolve(NodeSettings.FILE)));
    }
    if (created.stream().anyMatch(PlannedNode::isFounder)) {
      report.accept("Save the administrator's settings as a profile:");
      report.accept(
          "  millrace profile create secure -b %s --login %s"
              .formatted(
                  ShellCommand.quoted(String.join(",", plan.addresses(TCP_PORT))),
                  quoted(root.resolve(ClientFiles.ADMIN))));
    }
    report.accept(
        "Give applications the files in %s, which list all nodes."
            .formatted(root.resolve(ClientFiles.FOLDER)));
    report.accept(
        "The new certificates expire in %s days. Renew them before that:"
            .formatted(listeners.issuedDays()));
    report.accept("  millrace cluster setup --out " + quoted(root) + " --renew");
    report.accept("");
    report.accept("Not protected:");
    report.accept(
        "- Discovery has no TLS or authentication. Let only nodes reach "
            + String.join(", ", plan.addresses(CLUSTER_PORT))
            + ".");
    report.accept("- Data on disk is not encrypted, and the health checks need no authentication.");
    report.accept(
        "- Whoever reads %s or a node's folder controls the cluster. Keep a private backup."
            .formatted(root));
    if (!SetupFiles.HAS_PERMISSIONS) {
      report.accept(
          "- On this system, the files have the permissions of the directory above them.");
    }
  }

  private static String quoted(Path path) {
    return ShellCommand.quoted(path.toString());
  }

  private static StreamException invalid(String message) {
    return new StreamException(ErrorCode.INVALID_CONFIG, message);
  }
}
