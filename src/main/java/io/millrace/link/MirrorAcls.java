package io.millrace.link;

import io.millrace.model.InternalTopics;
import io.millrace.model.TopicName;
import io.millrace.model.access.Acl;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The choice among a source's ACLs of those that the clients of a link's topics need here. */
public final class MirrorAcls {
  private MirrorAcls() {}

  /**
   * The ACLs that apply to one of these topics, under the names of their mirrors, and those of the
   * same principals on groups and transactional ids. None on the cluster is among them.
   *
   * @param topics by their names at the source
   */
  public static List<Acl> of(List<Acl> source, Collection<TopicName> topics, String prefix) {
    List<Acl> copies = new ArrayList<>();
    Set<Principal> principals = new HashSet<>();
    for (Acl acl : source) {
      if (acl.pattern().type() == ResourceType.TOPIC
          && topics.stream().anyMatch(topic -> covers(acl.pattern(), topic))) {
        copies.add(
            new Acl(
                renamed(acl.pattern(), prefix),
                acl.principal(),
                acl.host(),
                acl.operation(),
                acl.permission()));
        principals.add(acl.principal());
      }
    }
    for (Acl acl : source) {
      ResourceType type = acl.pattern().type();
      boolean isOfClients =
          principals.contains(acl.principal())
              || principals.contains(Principal.EVERYONE)
              || (acl.principal().equals(Principal.EVERYONE) && !principals.isEmpty());
      if ((type == ResourceType.GROUP || type == ResourceType.TRANSACTIONAL_ID) && isOfClients) {
        copies.add(acl);
      }
    }
    return copies;
  }

  private static boolean covers(ResourcePattern pattern, TopicName topic) {
    return pattern.patternType() == PatternType.PREFIXED
        ? topic.value().startsWith(pattern.name())
        : pattern.isWildcard() || topic.value().equals(pattern.name());
  }

  private static ResourcePattern renamed(ResourcePattern pattern, String prefix) {
    if (prefix.isEmpty() || pattern.name().equals(InternalTopics.SCHEMAS.value())) {
      return pattern;
    }
    return pattern.isWildcard()
        ? new ResourcePattern(pattern.type(), PatternType.PREFIXED, prefix)
        : new ResourcePattern(pattern.type(), pattern.patternType(), prefix + pattern.name());
  }
}
