package io.millrace.link;

import io.millrace.model.TopicName;
import io.millrace.model.access.Acl;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.LinkImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The choice among a source's ACLs of those that the clients of a link's topics need here. */
public final class MirrorAcls {
  private static final int MAX_COPIES = 100_000;

  private MirrorAcls() {}

  /** Asks the source for all that {@link #of} needs; fails with a SourceException. */
  public static CompletionStage<List<Acl>> read(
      Source source, LinkImage link, List<TopicName> mirrored) {
    Set<String> topics = mirrored.stream().map(TopicName::value).collect(Collectors.toSet());
    MirrorGroups choice = new MirrorGroups(link);
    return source
        .groups(choice::isWanted, topics)
        .thenCombine(source.queues(choice::isWanted, topics), MirrorAcls::names)
        .thenCombine(source.acls(), (groups, acls) -> of(acls, link, topics, groups));
  }

  private static List<String> names(Source.Groups groups, Source.Queues queues) {
    String problem = groups.problem().isEmpty() ? queues.problem() : groups.problem();
    if (!problem.isEmpty()) {
      throw new SourceException(LagCause.REFUSED, problem);
    }
    return Stream.concat(groups.offsets().keySet().stream(), queues.queues().keySet().stream())
        .toList();
  }

  /**
   * The ACLs that apply to one of these topics, under the names of their mirrors, and those of the
   * same principals on groups and transactional ids. Each copy is for one name, since a pattern
   * would also apply to what this cluster has of its own, now or later.
   *
   * @param topics by their names at the source
   * @param groups the groups and queues that read them
   */
  public static List<Acl> of(
      List<Acl> source, LinkImage link, Collection<String> topics, Collection<String> groups) {
    List<Acl> copies =
        new ArrayList<>(
            narrowed(
                source,
                ResourceType.TOPIC,
                topics,
                name -> link.mirrorName(new TopicName(name)).value()));
    Set<Principal> principals = copies.stream().map(Acl::principal).collect(Collectors.toSet());
    Predicate<Acl> isOfClient =
        acl ->
            principals.contains(acl.principal())
                || principals.contains(Principal.EVERYONE)
                || (acl.principal().equals(Principal.EVERYONE) && !principals.isEmpty());
    List<Acl> ofClients = source.stream().filter(isOfClient).toList();
    // Anyone's denial may limit what is allowed to everyone, to a group of users, or to its member.
    List<Acl> withDenials =
        source.stream().filter(isOfClient.or(acl -> acl.permission() == Permission.DENY)).toList();
    List<String> wanted =
        Stream.concat(groups.stream(), named(ofClients, ResourceType.GROUP).stream())
            .filter(new MirrorGroups(link)::isWanted)
            .toList();
    copies.addAll(narrowed(withDenials, ResourceType.GROUP, wanted, name -> name));
    copies.addAll(
        narrowed(
            withDenials,
            ResourceType.TRANSACTIONAL_ID,
            named(ofClients, ResourceType.TRANSACTIONAL_ID),
            name -> name));
    return copies;
  }

  private static List<String> named(List<Acl> acls, ResourceType type) {
    return acls.stream()
        .map(Acl::pattern)
        .filter(pattern -> pattern.type() == type && pattern.patternType() == PatternType.LITERAL)
        .map(ResourcePattern::name)
        .distinct()
        .toList();
  }

  private static Set<Acl> narrowed(
      List<Acl> acls,
      ResourceType type,
      Collection<String> names,
      Function<String, String> nameHere) {
    Set<Acl> copies = new LinkedHashSet<>();
    for (String name : new TreeSet<>(names)) {
      for (Acl acl : acls) {
        // A group may be called *, which no ACL can name alone.
        if (acl.pattern().type() == type
            && covers(acl.pattern(), name)
            && !name.equals("*")
            && !name.isEmpty()) {
          copies.add(
              new Acl(
                  new ResourcePattern(type, PatternType.LITERAL, nameHere.apply(name)),
                  acl.principal(),
                  acl.host(),
                  acl.operation(),
                  acl.permission()));
        }
      }
      if (copies.size() > MAX_COPIES) {
        throw new SourceException(
            LagCause.REFUSED,
            "the source's patterns stand for more than %s ACLs; add patterns that suit this cluster with 'millrace acl add'"
                .formatted(MAX_COPIES));
      }
    }
    return copies;
  }

  private static boolean covers(ResourcePattern pattern, String name) {
    return pattern.patternType() == PatternType.PREFIXED
        ? name.startsWith(pattern.name())
        : pattern.isWildcard() || name.equals(pattern.name());
  }
}
