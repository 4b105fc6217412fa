package io.millrace.cli.apply;

import io.millrace.client.Admin;
import io.millrace.client.TopicDetails;
import io.millrace.model.ClusterOutline;
import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.link.LinkDescription;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** One export of a cluster, which names all that the caller's rights keep out of it. */
final class ClusterExport {
  private final Cluster cluster;
  private final Admin admin;
  private final Consumer<String> warnings;
  private final Map<String, Object> file = new LinkedHashMap<>();
  private boolean isPartial;

  ClusterExport(Cluster cluster, Consumer<String> warnings) {
    this.cluster = cluster;
    this.admin = cluster.admin();
    this.warnings = warnings;
  }

  String text() {
    ClusterOutline outline = Replies.outline(admin);
    if (outline.isPartial()) {
      onMissing("the topics, queues and schemas that you may not describe");
    }
    if (!outline.hiddenSettings().isEmpty()) {
      onMissing(
          "the settings of topics without the permission DESCRIBE_CONFIGS: "
              + String.join(", ", new TreeSet<>(outline.hiddenSettings())));
    }
    Optional<List<LinkDescription>> links = ifAllowed("links", () -> admin.links().list().await());
    Set<String> mirrors =
        links.stream()
            .flatMap(List::stream)
            .flatMap(LinksSection::mirrors)
            .collect(Collectors.toSet());
    List<TopicDetails> topics =
        admin.listTopics().await().stream()
            .filter(topic -> !mirrors.contains(topic.name()))
            .toList();
    add("settings", () -> SettingsSection.export(admin, warnings));
    add("topics", () -> TopicsSection.export(admin, topics, outline, warnings));
    add("queues", () -> QueuesSection.export(admin, topics, warnings));
    addSchemas(topics, outline);
    add("users", () -> UsersSection.export(admin));
    add("acls", () -> AclsSection.export(admin, warnings));
    add("quotas", () -> QuotasSection.export(admin));
    links.ifPresent(all -> file.put("links", LinksSection.export(all)));
    return (isPartial
            ? "# A partial export, for lack of rights. Do not apply it with --prune.\n"
            : "")
        + ClusterFile.toYaml(file);
  }

  /** A user who may not see the registry's topic may have no way to the registry either. */
  private void addSchemas(List<TopicDetails> topics, ClusterOutline outline) {
    boolean seesRegistry =
        topics.stream()
            .anyMatch(
                topic ->
                    topic.name().equals(InternalTopics.SCHEMAS.value())
                        && TopicsSection.holdsState(topic));
    try {
      add(
          "schemas",
          () ->
              seesRegistry || outline.hasRegistry()
                  ? new SchemasExport(new Registry(cluster)).all()
                  : Map.of());
    } catch (StreamException e) {
      if (seesRegistry) {
        throw e;
      }
      onMissing("schemas: " + e.getMessage());
    }
  }

  /** A refused section is left out, since an empty one would prune all. */
  private void add(String section, Supplier<Object> content) {
    ifAllowed(section, content).ifPresent(value -> file.put(section, value));
  }

  private <T> Optional<T> ifAllowed(String section, Supplier<T> content) {
    return Replies.ifAllowed(content, refusal -> onMissing(section + ": " + refusal));
  }

  private void onMissing(String part) {
    isPartial = true;
    warnings.accept("the file lacks " + part);
  }
}
