package io.millrace.cli.apply;

import static io.millrace.cli.apply.YamlValue.spelled;

import io.millrace.client.Admin;
import io.millrace.model.ErrorCode;
import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.Setting;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ACLs of a file. The one of {@code cluster require-login} decides which nodes may start, so it
 * is neither exported nor pruned.
 */
final class AclsSection implements Section {
  private static final List<String> RESOURCES =
      Stream.of(ResourceType.values()).map(YamlValue::spelled).toList();
  private static final List<String> KEYS =
      Stream.concat(
              Stream.of("principal", "operations", "pattern", "host", "permission"),
              RESOURCES.stream())
          .toList();

  private final YamlValue source;
  private final SettingsSection settings;
  private final Map<Acl, YamlValue> wanted = new LinkedHashMap<>();

  AclsSection(YamlValue source, SettingsSection settings) {
    this.settings = settings;
    this.source = source;
    source.elements().forEach(entry -> entry.run(() -> read(entry)));
  }

  private void read(YamlValue entry) {
    entry.allow(KEYS);
    Principal principal = entry.require("principal").as(Principal::parse);
    String host = entry.find("host").map(YamlValue::text).orElse(Acl.ANY_HOST);
    Permission permission =
        entry.find("permission").map(at -> at.oneOf(Permission.values())).orElse(Permission.ALLOW);
    for (YamlValue operation : entry.require("operations").oneOrMore()) {
      wanted.put(
          new Acl(pattern(entry), principal, host, operation.oneOf(Operation.ofAcls()), permission),
          entry);
    }
  }

  private static ResourcePattern pattern(YamlValue entry) {
    List<ResourceType> types =
        Stream.of(ResourceType.values())
            .filter(type -> entry.find(spelled(type)).isPresent())
            .toList();
    if (types.size() != 1) {
      throw entry.invalid("an ACL needs exactly one of " + String.join(", ", RESOURCES));
    }
    ResourceType type = types.get(0);
    String name = entry.require(spelled(type)).text();
    return entry
        .find("pattern")
        .map(at -> new ResourcePattern(type, at.oneOf(PatternType.values()), name))
        .orElseGet(
            () ->
                readsAsPrefix(name)
                    ? new ResourcePattern(
                        type, PatternType.PREFIXED, name.substring(0, name.length() - 1))
                    : new ResourcePattern(type, PatternType.LITERAL, name));
  }

  private static boolean readsAsPrefix(String name) {
    return name.length() > 1 && name.endsWith(ResourcePattern.WILDCARD);
  }

  static List<Map<String, Object>> export(Admin admin, Consumer<String> warnings) {
    return export(admin.listAcls().await(), warnings);
  }

  static List<Map<String, Object>> export(List<Acl> acls, Consumer<String> warnings) {
    Map<Map<String, Object>, List<String>> operations = new LinkedHashMap<>();
    for (Acl acl : managed(acls).toList()) {
      if (matchesNothing(acl)) {
        warnings.accept(
            "the file lacks the ACL '%s', which no topic can match".formatted(line(acl)));
        continue;
      }
      // An ACL for no client stays, since it closes a resource that is open without ACLs.
      if (!acl.hasValidHost()) {
        warnings.accept(
            "a new cluster refuses the ACL '%s': its host is neither an IP address nor a range"
                .formatted(line(acl)));
      }
      operations
          .computeIfAbsent(fields(acl), first -> new ArrayList<>())
          .add(spelled(acl.operation()));
    }
    List<Map<String, Object>> all = new ArrayList<>();
    operations.forEach(
        (fields, names) -> {
          Map<String, Object> entry = new LinkedHashMap<>(fields);
          entry.put("operations", names);
          all.add(entry);
        });
    return all;
  }

  private static boolean matchesNothing(Acl acl) {
    return acl.pattern().whyNothingMatches().isPresent();
  }

  private static Stream<Acl> managed(Collection<Acl> acls) {
    return acls.stream()
        .filter(acl -> !acl.equals(Acl.LOGIN_REQUIRED))
        .sorted(Comparator.comparing(AclsSection::line));
  }

  /** The keys of an ACL in the file, without its operation. */
  private static Map<String, Object> fields(Acl acl) {
    ResourcePattern pattern = acl.pattern();
    boolean isPrefix = pattern.patternType() == PatternType.PREFIXED;
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("principal", acl.principal().toString());
    fields.put(
        spelled(pattern.type()), pattern.name() + (isPrefix ? ResourcePattern.WILDCARD : ""));
    if (!isPrefix && readsAsPrefix(pattern.name())) {
      fields.put("pattern", spelled(PatternType.LITERAL));
    }
    if (!acl.host().equals(Acl.ANY_HOST)) {
      fields.put("host", acl.host());
    }
    if (acl.permission() == Permission.DENY) {
      fields.put("permission", spelled(Permission.DENY));
    }
    return fields;
  }

  private static String line(Acl acl) {
    return fields(acl).entrySet().stream()
            .map(each -> each.getKey() + " " + each.getValue())
            .collect(Collectors.joining(", "))
        + ": "
        + spelled(acl.operation());
  }

  @Override
  public void plan(Cluster cluster, Plan plan) {
    Admin admin = cluster.admin();
    Set<Acl> present = Set.copyOf(admin.listAcls().await());
    wanted.forEach(
        (acl, entry) -> {
          if (present.contains(acl)) {
            acl.straySpace()
                .ifPresent(doubt -> plan.warn(entry.file() + ":" + entry.line() + ": " + doubt));
          } else {
            requireEffective(admin, acl, entry);
          }
        });
    List<Acl> added = wanted.keySet().stream().filter(acl -> !present.contains(acl)).toList();
    List<Acl> removed = managed(present).filter(acl -> !wanted.containsKey(acl)).toList();
    removed.forEach(acl -> plan.onUnpruned("the ACL '" + line(acl) + "'"));
    // One request each, so that no ACL that allows is ever without the one that denies.
    if (!added.isEmpty()) {
      SecurityMode mode = modeOf(admin);
      if (mode == SecurityMode.OPEN) {
        throw source.invalid(Acl.REFUSED_WHILE_OPEN);
      }
      plan.add(
          admin.whoami().await().superUser() ? Plan.Stage.FIRST_ACLS : Plan.Stage.ACLS,
          source,
          mode == SecurityMode.REPORT
              ? "+ acls (they stop nobody while security.mode is report)"
              : "+ acls",
          added.stream().map(AclsSection::line).toList(),
          () -> admin.addAcls(added).await());
    }
    if (plan.prunes() && !removed.isEmpty()) {
      requireClosed(admin, removed);
      plan.add(
          Plan.Stage.ACLS,
          source,
          "- acls",
          removed.stream().map(AclsSection::line).toList(),
          () -> admin.deleteAcls(removed).await());
    }
  }

  /** The mode of the first node. Only an enforcing cluster hides its settings. */
  private SecurityMode modeOf(Admin admin) {
    Setting<SecurityMode> mode = SecuritySettings.SECURITY_MODE;
    return settings
        .inForce(admin)
        .flatMap(all -> Optional.ofNullable(all.after().get(mode.name())))
        .map(mode::parse)
        .orElse(SecurityMode.ENFORCE);
  }

  /** Refuses a removal that reads as the end of a right, and gives all rights to everybody. */
  private void requireClosed(Admin admin, List<Acl> removed) {
    String setting = SecuritySettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND.name();
    Optional<Boolean> isOpen =
        settings.inForce(admin).map(all -> Boolean.parseBoolean(all.after().get(setting)));
    for (Acl acl : removed) {
      if (isOpen.orElse(true) && !matchesNothing(acl) && isLast(acl, wanted.keySet())) {
        throw source.invalid(
            String.format(
                "without the ACL '%s' its resource has none, which opens it to everybody %s; keep"
                    + " an ACL for it in the file, or remove this one with 'millrace acl remove'",
                line(acl),
                isOpen.isPresent()
                    ? "since " + setting + " is true"
                    : "if " + setting + " is true, and you may not describe that setting"));
      }
    }
  }

  /** Whether some resource of an ACL has none of the kept ones. */
  static boolean isLast(Acl acl, Collection<Acl> kept) {
    return kept.stream().noneMatch(other -> other.pattern().includes(acl.pattern()));
  }

  private void requireEffective(Admin admin, Acl acl, YamlValue entry) {
    Optional<String> unmatched = acl.pattern().whyNothingMatches().or(acl::straySpace);
    if (unmatched.isPresent()) {
      throw entry.invalid(unmatched.get());
    } else if (!acl.hasValidHost()) {
      throw entry
          .require("host")
          .invalid(
              "'%s' is neither an IP address nor a range, so the ACL would apply to no client"
                  .formatted(acl.host()));
    } else if (List.of(Principal.group(""), Principal.group("*")).contains(acl.principal())) {
      throw entry.invalid("a principal names one group; User:* stands for everybody");
    } else if (acl.principal().isGroup()
        && acl.permission() == Permission.DENY
        && readsNoGroups(admin)) {
      throw entry.invalid(
          "denying '%s' would stop no client, since the brokers read no groups from tokens; set %s first"
              .formatted(acl.principal(), SecuritySettings.OAUTH_GROUPS_CLAIMS));
    } else if (acl.permission() == Permission.DENY && isSuperUser(admin, acl.principal())) {
      throw entry.invalid(AccessDecision.overridesDenial(acl.principal()));
    }
  }

  private static boolean isSuperUser(Admin admin, Principal principal) {
    return !principal.isGroup()
        && Replies.unless(
                ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
                () ->
                    admin
                        .explainAccess(
                            principal.name(),
                            "0.0.0.0",
                            Operation.DESCRIBE,
                            ResourceType.CLUSTER,
                            ResourcePattern.CLUSTER_NAME)
                        .await())
            .filter(decision -> decision.rule() == AccessDecision.Rule.SUPER_USER)
            .isPresent();
  }

  private boolean readsNoGroups(Admin admin) {
    List<String> sources =
        List.of(
            SecuritySettings.OAUTH_GROUPS_CLAIMS.name(),
            SecuritySettings.OAUTH_ISSUERS_FILE.name());
    return settings
        .inForce(admin)
        .filter(all -> Collections.disjoint(all.after().keySet(), sources))
        .isPresent();
  }
}
