package io.millrace.cli.access;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandGroup;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Table;
import io.millrace.client.Admin;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The {@code acl} command, with a method for each of its subcommands. */
@Command(
    name = "acl",
    description = "List, add and remove ACLs, and explain authorization decisions.",
    synopsisSubcommandLabel = "COMMAND",
    sortOptions = false)
public final class AclCommand extends CommandGroup {
  /** A client from nowhere in particular. */
  private static final String ANY_ADDRESS = "0.0.0.0";

  /** What an ACL says, in the order of a sentence: user, operation, resource. */
  static final class AclArguments {
    @Parameters(
        index = "0",
        paramLabel = "USER",
        description =
            "The principal: a user, Group:NAME for a group in tokens, or '*' for all users.")
    private String user;

    @Parameters(
        index = "1",
        paramLabel = "OPERATION",
        converter = OperationParser.class,
        description = "One of: ${COMPLETION-CANDIDATES}.")
    private Operation operation;

    @Parameters(index = "2", paramLabel = "RESOURCE", description = ResourceArgument.DESCRIPTION)
    private String resource;

    @Option(
        names = "--host",
        paramLabel = "ADDRESS",
        description = "Match only clients at this IP address, or in a range such as 10.0.0.0/8.",
        defaultValue = Acl.ANY_HOST)
    private String host;

    @Option(
        names = "--deny",
        description = "Deny the operation. A deny ACL overrides any allow ACL.")
    private boolean deny;

    Acl acl() {
      return new Acl(
          ResourceArgument.parse(resource),
          new Principal(user),
          host,
          operation,
          deny ? Permission.DENY : Permission.ALLOW);
    }
  }

  /** The parser of operations, which also takes the spellings of a cluster file and of Kafka. */
  static final class OperationParser implements ITypeConverter<Operation> {
    @Override
    public Operation convert(String text) {
      return Stream.of(Operation.ofAcls())
          .filter(
              each -> each.name().replace("_", "").equalsIgnoreCase(text.replaceAll("[-_]", "")))
          .findFirst()
          .orElseThrow(
              () ->
                  new TypeConversionException(
                      "expected one of %s but was '%s'"
                          .formatted(List.of(Operation.ofAcls()), text)));
    }
  }

  public AclCommand() {
    super("list, missing, add, remove or explain");
  }

  @Command(name = "list", aliases = "ls", description = "List all ACLs.", sortOptions = false)
  int list(@Mixin ClientOptions client, @Mixin OutputOption output) throws InterruptedException {
    return show(AdminSession.ask(client, Admin::listAcls), output);
  }

  @Command(
      name = "missing",
      description = {
        "List the ACLs that clients will need when ACLs are enforced.",
        "The list covers each node since it started with security.mode=report. A generated group id"
            + " or transactional id is listed by its prefix."
      },
      sortOptions = false)
  int missing(
      @Mixin ClientOptions client,
      @Mixin OutputOption output,
      @Option(names = "--yaml", description = "Print the ACLs as a file for 'millrace apply'.")
          boolean isYaml)
      throws InterruptedException {
    if (isYaml && output.isJson()) {
      throw usageError("give only one of --yaml and --output json");
    }
    MissingAclList missing = MissingAclList.ask(client);
    missing.notes().forEach(note -> err().println("millrace: " + note));
    if (!isYaml) {
      return show(missing.acls(), output);
    }
    missing.toYaml(err()::println).lines().forEach(this::print);
    return ExitCode.OK;
  }

  private int show(List<Acl> acls, OutputOption output) {
    if (output.isJson()) {
      print(new JsonArray(acls.stream().map(AclCommand::json).toList()).encode());
      return ExitCode.OK;
    }
    table(acls).lines().forEach(this::print);
    return ExitCode.OK;
  }

  public static Table table(List<Acl> acls) {
    Table table = new Table("USER", "OPERATION", "RESOURCE", "HOST", "PERMISSION");
    acls.forEach(
        acl ->
            table.row(
                acl.principal().name(),
                spelled(acl.operation()),
                ResourceArgument.show(acl.pattern()),
                acl.host(),
                spelled(acl.permission())));
    return table;
  }

  private static JsonObject json(Acl acl) {
    return new JsonObject()
        .put("user", acl.principal().name())
        .put("operation", spelled(acl.operation()))
        .put("resource", ResourceArgument.show(acl.pattern()))
        .put("host", acl.host())
        .put("permission", spelled(acl.permission()));
  }

  private static String spelled(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  @Command(
      name = "add",
      description = "Add an ACL that allows or denies an operation.",
      sortOptions = false)
  void add(
      @Mixin ClientOptions client,
      @Mixin AclArguments arguments,
      @Option(names = "--strict", description = "Reject a name that begins or ends with a space.")
          boolean isStrict)
      throws InterruptedException {
    Acl acl = arguments.acl();
    if (isStrict && acl.straySpace().isPresent()) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, acl.straySpace().get());
    }
    ResourcePattern pattern = acl.pattern();
    try (AdminSession session = new AdminSession(client)) {
      AccessDecision before = explain(session, Principal.ANONYMOUS, acl);
      boolean isVoid =
          acl.permission() == Permission.DENY
              && !acl.principal().isGroup()
              && explain(session, acl.principal(), acl).rule() == AccessDecision.Rule.SUPER_USER;
      int added = AdminSession.await(session.admin().addAcls(List.of(acl)));
      print(added == 0 ? "there is such an ACL already" : "added");
      acl.straySpace().ifPresent(this::print);
      if (isVoid) {
        print(AccessDecision.overridesDenial(acl.principal()));
      }
      pattern.whyNothingMatches().ifPresent(reason -> print("it has no effect: " + reason));
      if (!acl.hasValidHost()) {
        print(
            "it applies to no client: '%s' is neither an IP address nor a range"
                .formatted(acl.host()));
      }
      if (!acl.principal().isGroup() && acl.principal().name().matches("(?i)(group|role)s?:.*")) {
        print(
            "it applies to the user '%s'; a group or role is written Group:NAME"
                .formatted(acl.principal().name()));
      }
      if (before.allowed() && before.rule() == AccessDecision.Rule.NO_ACL) {
        print(
            "%s had no ACLs, so everybody could use it; now only those can whom its ACLs allow"
                .formatted(ResourceArgument.show(pattern)));
      }
    }
  }

  private static AccessDecision explain(AdminSession session, Principal user, Acl acl)
      throws InterruptedException {
    ResourcePattern pattern = acl.pattern();
    return AdminSession.await(
        session
            .admin()
            .explainAccess(
                user.name(), ANY_ADDRESS, acl.operation(), pattern.type(), pattern.name()));
  }

  @Command(
      name = "remove",
      aliases = "delete",
      description = "Remove an ACL. Pass the same arguments as for 'acl add'.",
      sortOptions = false)
  int remove(@Mixin ClientOptions client, @Mixin AclArguments arguments)
      throws InterruptedException {
    int removed = AdminSession.ask(client, admin -> admin.deleteAcls(List.of(arguments.acl())));
    print(removed == 0 ? "there is no such ACL; 'acl list' shows all" : "removed");
    return removed == 0 ? ExitCode.FAILED : ExitCode.OK;
  }

  @Command(
      name = "explain",
      description = "Show whether a user is authorized for an operation, and which rule decides.",
      sortOptions = false)
  void explain(
      @Mixin ClientOptions client,
      @Parameters(index = "0", paramLabel = "USER", description = "The user.") String user,
      @Parameters(
              index = "1",
              paramLabel = "OPERATION",
              converter = OperationParser.class,
              description = "One of: ${COMPLETION-CANDIDATES}.")
          Operation operation,
      @Parameters(index = "2", paramLabel = "TOPIC", description = ResourceArgument.DESCRIPTION)
          String resource,
      @Option(
              names = "--host",
              paramLabel = "ADDRESS",
              description = "The client's IP address (default: ${DEFAULT-VALUE}).",
              defaultValue = "127.0.0.1")
          String host,
      @Option(
              names = {"-g", "--group"},
              paramLabel = "NAME",
              description = "A group in the user's token; may be repeated.")
          @Nullable List<String> groups)
      throws InterruptedException {
    ResourcePattern asked = ResourceArgument.parse(resource);
    if (asked.patternType() == PatternType.PREFIXED || asked.isWildcard()) {
      throw usageError("'" + resource + "' stands for many resources, expected one");
    }
    List<String> principals = new ArrayList<>(List.of(user));
    for (String group : Objects.requireNonNullElse(groups, List.<String>of())) {
      principals.add(new Principal(group).isGroup() ? group : Principal.group(group).name());
    }
    List<AccessDecision> decisions = new ArrayList<>();
    try (AdminSession session = new AdminSession(client)) {
      for (String principal : principals) {
        decisions.add(
            AdminSession.await(
                session
                    .admin()
                    .explainAccess(principal, host, operation, asked.type(), asked.name())));
      }
    }
    AccessDecision decision =
        Collections.max(decisions, Comparator.comparingInt(AclCommand::weight));
    print((decision.allowed() ? "allowed: " : "denied: ") + reason(decision));
  }

  /** Of the decisions for a user and for each of its groups, the heaviest holds. */
  private static int weight(AccessDecision decision) {
    return switch (decision.rule()) {
      case SUPER_USER -> 3;
      case ACL -> decision.allowed() ? 1 : 2;
      case NO_MATCHING_ACL, NO_ACL -> 0;
    };
  }

  private static String reason(AccessDecision decision) {
    return switch (decision.rule()) {
      case SUPER_USER -> "admins and super.users may do everything";
      case ACL -> decision.acl().map(AclCommand::sentence).orElse("an ACL says so");
      case NO_MATCHING_ACL -> "the resource has ACLs, but none allows this";
      case NO_ACL -> "the resource has no ACLs (allow.everyone.if.no.acl.found)";
    };
  }

  private static String sentence(Acl acl) {
    return "ACL '"
        + String.join(
            " ",
            acl.principal().name(),
            spelled(acl.operation()),
            ResourceArgument.show(acl.pattern()))
        + (acl.host().equals(Acl.ANY_HOST) ? "" : " --host " + acl.host())
        + (acl.permission() == Permission.DENY ? " --deny" : "")
        + "'";
  }
}
