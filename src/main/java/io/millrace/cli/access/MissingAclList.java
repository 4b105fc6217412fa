package io.millrace.cli.access;

import io.millrace.cli.apply.ClusterFile;
import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.Escapes;
import io.millrace.model.access.Acl;
import io.millrace.model.access.MissingAcls;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Principal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The answer of {@code acl missing}.
 *
 * @param acls sorted by user and resource
 * @param notes the gaps of the list, and the rows that need a second look
 */
record MissingAclList(List<Acl> acls, List<String> notes) {
  /** Asks all nodes. */
  static MissingAclList ask(ClientOptions client) throws InterruptedException {
    try (AdminSession session = new AdminSession(client)) {
      MissingAcls all = AdminSession.await(session.admin().missingAclsOfCluster());
      return of(all.acls(), gaps(all));
    }
  }

  private static List<String> gaps(MissingAcls found) {
    List<String> gaps = new ArrayList<>();
    for (int node : found.missingNodes()) {
      gaps.add(
          "the list lacks the clients of node %s; check that it is up, and runs with security.mode=report"
              .formatted(node));
    }
    if (found.isTruncated()) {
      gaps.add(
          "the list is incomplete, since a node has reached its limit; add these ACLs, restart the"
              + " nodes, and ask again");
    }
    return gaps;
  }

  private static MissingAclList of(List<Acl> found, List<String> gaps) {
    List<Acl> acls =
        found.stream()
            .sorted(
                Comparator.comparing((Acl acl) -> acl.principal().name())
                    .thenComparing(acl -> acl.pattern().type())
                    .thenComparing(acl -> acl.pattern().name())
                    .thenComparing(Acl::operation))
            .toList();
    List<String> notes = new ArrayList<>(gaps);
    acls.stream()
        .map(Acl::pattern)
        .filter(each -> each.isWildcard() || each.patternType() == PatternType.PREFIXED)
        .map(each -> Escapes.show(ResourceArgument.show(each)))
        .distinct()
        .map(
            "'%s' stands for generated names; check that it grants no more than you want"
                ::formatted)
        .forEach(notes::add);
    if (acls.stream().anyMatch(acl -> acl.principal().equals(Principal.ANONYMOUS))) {
      notes.add(
          "ANONYMOUS stands for clients that have sent no credentials; security.mode=enforce refuses"
              + " those whatever their ACLs are, so give them a user");
    }
    return new MissingAclList(acls, notes);
  }

  /** The file for {@code apply}, with the notes as comments. */
  String toYaml(Consumer<String> warnings) {
    return "# Only the missing ACLs. Do not apply this file with --prune.\n"
        + notes.stream().map(note -> "# Note: " + note + "\n").collect(Collectors.joining())
        + ClusterFile.ofAcls(acls, warnings);
  }
}
