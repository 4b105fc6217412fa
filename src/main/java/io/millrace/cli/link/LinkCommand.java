package io.millrace.cli.link;

import io.millrace.cli.access.AclCommand;
import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandGroup;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.client.LinksAdmin;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Acl;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.link.LinkComparison;
import io.millrace.model.link.LinkComparison.Kind;
import io.millrace.model.link.LinkComparison.Verdict;
import io.millrace.model.link.LinkDescription;
import io.millrace.model.link.LinkDescription.Mirror;
import io.millrace.model.link.MirrorState;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code link} command, with a method for each of its subcommands. */
@Command(
    name = "link",
    description =
        "Mirror another cluster's topics with their offsets, for migration or disaster recovery.",
    synopsisSubcommandLabel = "COMMAND",
    sortOptions = false)
public final class LinkCommand extends CommandGroup {
  private static final String NAME = "The link.";
  private static final long POLL_MS = 250;
  private static final long FIRST_LOOK_SECONDS = 30;

  /** A link, or some of its mirrors. */
  static final class Target {
    @Parameters(paramLabel = "NAME", description = NAME)
    String name;

    @Option(
        names = "--topic",
        paramLabel = "TOPIC",
        description =
            "Limit the command to this mirror, by its name on this cluster; may be repeated.")
    List<String> topics = new ArrayList<>();

    List<Mirror> mirrors(LinkDescription link) {
      return link.mirrors().stream()
          .filter(mirror -> topics.isEmpty() || topics.contains(mirror.topic()))
          .toList();
    }

    boolean has(LinkDescription link, Predicate<MirrorState> state) {
      return (topics.isEmpty() && state.test(link.state()))
          || mirrors(link).stream().map(Mirror::state).anyMatch(state);
    }

    @Override
    public String toString() {
      return topics.isEmpty() ? "link " + name : String.join(", ", topics);
    }
  }

  public LinkCommand() {
    super("create, list, describe, alter, pause, resume, promote, failover, copy-acls or delete");
  }

  @Command(
      name = "create",
      description = "Start mirroring from a Kafka-compatible cluster. Mirror topics are read-only.",
      sortOptions = false)
  void create(
      @Mixin ClientOptions client,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Mixin LinkOptions options)
      throws InterruptedException {
    if (!options.settings().containsKey(LinkSettings.BOOTSTRAP_SERVERS.name())) {
      throw usageError("link create needs --from HOST:PORT");
    }
    try (AdminSession session = new AdminSession(client)) {
      LinksAdmin links = session.admin().links();
      AdminSession.await(links.create(name, options.settings(), options.overrides()));
      LinkDescription link =
          await(
              links,
              name,
              FIRST_LOOK_SECONDS,
              now -> now.status().syncedMs() >= 0 || !now.status().problem().isEmpty());
      if (link.status().syncedMs() < 0) {
        throw new StreamException(
            ErrorCode.POLICY_VIOLATION,
            "link %s is created, but copies nothing yet: %s; it keeps trying, and 'millrace link alter' changes it"
                .formatted(
                    name,
                    link.status().problem().isEmpty()
                        ? "its source has not answered"
                        : Escapes.show(link.status().problem())));
      }
      print(
          link.mirrors().isEmpty()
              ? "created link %s; it has no topic to copy yet".formatted(name)
              : "created link %s; it copies %s".formatted(name, names(link.mirrors())));
      LinkText.notes(link).forEach(this::print);
    }
  }

  private static String names(List<Mirror> mirrors) {
    return mirrors.size() > 10
        ? mirrors.size() + " topics"
        : mirrors.stream().map(Mirror::topic).collect(Collectors.joining(", "));
  }

  /** Describes a link until it is as wanted, or the time is over. */
  static LinkDescription await(
      LinksAdmin links, String name, long seconds, Predicate<LinkDescription> isWanted)
      throws InterruptedException {
    long beganNanos = System.nanoTime();
    LinkDescription link = AdminSession.await(links.describe(name));
    while (!isWanted.test(link)
        && TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos) < seconds) {
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
      link = AdminSession.await(links.describe(name));
    }
    return link;
  }

  @Command(
      name = "list",
      aliases = "ls",
      description = "List all links and their lag.",
      sortOptions = false)
  void list(@Mixin ClientOptions client, @Mixin OutputOption output) throws InterruptedException {
    List<LinkDescription> links = ask(client, LinksAdmin::list);
    if (output.isJson()) {
      print(
          new JsonObject()
              .put("links", links.stream().map(LinkDescription::toJson).toList())
              .encode());
    } else {
      LinkText.list(links).forEach(this::print);
    }
  }

  @Command(
      name = "describe",
      description = "Show a link's mirrors, their lag and its cause, and what is not mirrored.",
      sortOptions = false)
  void describe(
      @Mixin ClientOptions client,
      @Mixin OutputOption output,
      @Parameters(paramLabel = "NAME", description = NAME) String name)
      throws InterruptedException {
    LinkDescription link = ask(client, links -> links.describe(name));
    if (output.isJson()) {
      print(new JsonObject(link.toJson()).encode());
    } else {
      LinkText.describe(link).forEach(this::print);
    }
  }

  @Command(
      name = "alter",
      description = "Change a link's settings. An empty value restores the default.",
      sortOptions = false)
  void alter(
      @Mixin ClientOptions client,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Mixin LinkOptions options)
      throws InterruptedException {
    if (options.settings().isEmpty() && options.overrides().isEmpty()) {
      throw usageError("link alter needs something to change");
    }
    LinkDescription link =
        ask(
            client,
            links ->
                links
                    .alter(name, options.settings(), options.overrides())
                    .compose(changed -> links.describe(name)));
    print(
        link.state().isEnded()
            ? "changed link %s, which has ended; to copy again, delete it and create a new one"
                .formatted(name)
            : "changed link " + name);
  }

  @Command(name = "pause", description = "Pause mirroring.", sortOptions = false)
  void pause(@Mixin ClientOptions client, @Mixin Target target) throws InterruptedException {
    ask(client, links -> links.switchTo(target.name, MirrorState.PAUSED, target.topics));
    print("paused " + target);
  }

  @Command(
      name = "resume",
      description =
          "Resume mirroring, or cancel a promotion. To resume a stopped mirror, name it with"
              + " --topic.",
      sortOptions = false)
  void resume(@Mixin ClientOptions client, @Mixin Target target) throws InterruptedException {
    ask(client, links -> links.switchTo(target.name, MirrorState.COPYING, target.topics));
    print("resumed " + target);
  }

  @Command(
      name = "promote",
      description =
          "Cut over: wait until both clusters match, then make the mirrors writable. Stop the"
              + " producers first.",
      sortOptions = false)
  int promote(
      @Mixin ClientOptions client,
      @Mixin Target target,
      @Mixin LinkPromotion.Options options,
      @Mixin OutputOption output)
      throws InterruptedException {
    if (output.isJson() && !options.dryRun) {
      throw usageError("--output json needs --dry-run");
    }
    try (AdminSession session = new AdminSession(client)) {
      LinkPromotion promotion = new LinkPromotion(session.admin().links(), target, options, err());
      if (!options.dryRun) {
        return promote(session, target, promotion);
      }
      LinkComparison comparison = promotion.compare();
      if (output.isJson()) {
        print(new JsonObject(comparison.toJson()).encode());
      } else {
        print("compared " + target, comparison);
      }
      return exitCode(comparison);
    }
  }

  private int promote(AdminSession session, Target target, LinkPromotion promotion)
      throws InterruptedException {
    Optional<LinkComparison> first = promotion.compareFirst();
    if (first.isPresent() && first.get().count(Verdict.DIFFERENT) > 0) {
      int others = first.get().count(Verdict.DIFFERENT) - 1;
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "not promoted: %s%s"
              .formatted(
                  Escapes.show(first.get().findings().get(0).text()),
                  others == 0 ? "" : "; --dry-run shows %s more".formatted(others)));
    }
    LinkDescription link = promotion.promote();
    List<Mirror> mirrors =
        target.mirrors(link).stream()
            .filter(mirror -> mirror.state() == MirrorState.PROMOTED)
            .toList();
    String promoted = "promoted " + (mirrors.isEmpty() ? "no topic" : names(mirrors));
    Optional<LinkComparison> last = promotion.lastComparison();
    boolean hasGaps =
        mirrors.stream()
            .flatMap(mirror -> mirror.gaps().stream())
            .anyMatch(gap -> gap.fromOffset() > 0);
    if (last.isPresent()) {
      print(promoted, last.get());
    } else {
      print(
          promoted
              + (hasGaps ? ", with missed records" : "")
              + "; the server has no comparison to show");
      LinkText.notes(link).forEach(this::print);
    }
    first
        .filter(made -> made.totalOffsets() > 0)
        .ifPresent(
            made ->
                print(
                    "note: before that, the records were compared over %s offsets"
                        .formatted(made.totalOffsets())));
    printSwitch(session, link, last.map(LinkCommand::equalReaders).orElse(link.status().groups()));
    return last.map(LinkCommand::exitCode).orElse(hasGaps ? ExitCode.UNHEALTHY : ExitCode.OK);
  }

  private void print(String outcome, LinkComparison comparison) {
    print(outcome + "; " + ComparisonText.summary(comparison));
    ComparisonText.lines(comparison).forEach(this::print);
  }

  /** The link's own count is of all mirrors that still copy, not of the promoted ones. */
  private static int equalReaders(LinkComparison comparison) {
    return comparison.counts().stream()
        .filter(each -> each.kind() == Kind.GROUP || each.kind() == Kind.QUEUE)
        .filter(each -> each.verdict() == Verdict.SAME)
        .mapToInt(LinkComparison.Count::count)
        .sum();
  }

  private static int exitCode(LinkComparison comparison) {
    return comparison.count(Verdict.DIFFERENT) + comparison.count(Verdict.MISSED) > 0
        ? ExitCode.UNHEALTHY
        : ExitCode.OK;
  }

  @Command(
      name = "failover",
      description =
          "Make the mirrors writable immediately, without contacting the source. Records that"
              + " were not copied are missing.",
      sortOptions = false)
  void failover(@Mixin ClientOptions client, @Mixin Target target) throws InterruptedException {
    try (AdminSession session = new AdminSession(client)) {
      LinksAdmin links = session.admin().links();
      // The link forgets what it could not copy for topics that are no mirrors any more.
      List<String> notes = LinkText.notes(AdminSession.await(links.describe(target.name)));
      AdminSession.await(links.switchTo(target.name, MirrorState.FAILING_OVER, target.topics));
      LinkDescription link =
          await(
              links,
              target.name,
              Long.MAX_VALUE,
              now -> !target.has(now, MirrorState.FAILING_OVER::equals));
      print("failed over " + target);
      LinkText.mirrors(target.mirrors(link)).forEach(this::print);
      Stream.concat(notes.stream(), LinkText.notes(link).stream()).distinct().forEach(this::print);
      printSwitch(session, link, link.status().groups());
    }
  }

  private void printSwitch(AdminSession session, LinkDescription link, int groups)
      throws InterruptedException {
    if (link.status().syncedMs() >= 0) {
      print(
          groups > 0
              ? "the offsets of %s groups were copied".formatted(groups)
              : "no group's offsets were copied; a source hides those that the link's user may not describe");
    } else {
      print(
          "it is not known which offsets were copied: this controller has not read them from the source; check the groups and queues before their clients start");
    }
    String addresses = session.kafkaAddresses();
    print(
        addresses.isEmpty()
            ? "Kafka's clients cannot connect here: no node has a Kafka listener (kafka.port)"
            : "restart the clients with bootstrap.servers=%s and this cluster's credentials"
                .formatted(addresses));
    String prefix = link.settings().getOrDefault(LinkSettings.PREFIX.name(), "");
    if (!prefix.isEmpty()) {
      print("the names of their topics begin with " + prefix + " here");
    }
  }

  @Command(
      name = "copy-acls",
      description = "Copy the source's ACLs for the mirrored topics and their clients' groups.",
      sortOptions = false)
  void copyAcls(
      @Mixin ClientOptions client,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(names = "--dry-run", description = "Show the ACLs without adding them.")
          boolean dryRun)
      throws InterruptedException {
    List<Acl> acls = ask(client, links -> links.copyAcls(name, dryRun));
    if (!acls.isEmpty()) {
      AclCommand.table(acls).lines().forEach(this::print);
    }
    print(
        "%s %s ACLs; users must be created anew, since passwords cannot be read"
            .formatted(dryRun ? "would add" : "added", acls.size()));
    print(
        "patterns are narrowed to the present mirrors and their groups; those for transactional ids are left out: add them with 'millrace acl add'");
  }

  @Command(
      name = "delete",
      description =
          "Delete a link whose mirrors are all promoted, failed over or deleted. Its topics are"
              + " kept.",
      sortOptions = false)
  void delete(
      @Mixin ClientOptions client, @Parameters(paramLabel = "NAME", description = NAME) String name)
      throws InterruptedException {
    ask(client, links -> links.delete(name));
    print("deleted link " + name);
  }

  private static <T extends @Nullable Object> T ask(
      ClientOptions client, Function<LinksAdmin, Future<T>> request) throws InterruptedException {
    return AdminSession.ask(client, admin -> request.apply(admin.links()));
  }
}
