package io.millrace.cli.apply;

import io.millrace.model.StreamException;
import io.millrace.model.access.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** A file that describes a cluster; {@code conf/cluster.schema.json} has its form. */
public final class ClusterFile {
  static final List<String> SECTIONS =
      List.of("settings", "topics", "queues", "schemas", "users", "acls", "quotas", "links");

  private final SettingsSection settings;
  private final YamlValue root;
  private final List<Section> sections = new ArrayList<>();

  /**
   * Reads a file and those that it refers to.
   *
   * @param name for messages
   * @throws StreamException for the first mistake, with its line
   */
  public ClusterFile(String name, String text, Surroundings surroundings) {
    this(Map.of(name, text), surroundings);
  }

  /** Reads several files, by their names, as if they were one. */
  public ClusterFile(Map<String, String> texts, Surroundings surroundings) {
    root = YamlValue.parse(texts);
    root.allow(SECTIONS);
    settings = new SettingsSection(root);
    sections.add(settings);
    sections.add(new TopicsSection(root, settings));
    add("queues", value -> new QueuesSection(value, settings));
    add("schemas", value -> new SchemasSection(value, surroundings));
    add("users", value -> new UsersSection(value, surroundings));
    add("acls", value -> new AclsSection(value, settings));
    add("quotas", QuotasSection::new);
    add("links", LinksSection::new);
  }

  private void add(String key, Function<YamlValue, Section> reader) {
    root.find(key)
        .ifPresent(
            value -> {
              Section section = reader.apply(value);
              sections.add((cluster, plan) -> value.run(() -> section.plan(cluster, plan)));
            });
  }

  /**
   * Compares the file with a cluster, and changes nothing.
   *
   * @param prunes whether ACLs, quotas and settings that the file's sections lack are to go
   * @param isDryRun whether checks that need the right to make a change may be left out
   * @throws StreamException if the cluster would refuse a change, with its line
   */
  public Plan plan(Cluster cluster, boolean prunes, boolean isDryRun) {
    Plan plan = new Plan(prunes, isDryRun);
    sections.forEach(section -> section.plan(cluster, plan));
    return plan;
  }

  /**
   * The file of a cluster, in a fixed order. It is ASCII, so no locale can spoil it.
   *
   * @param warnings gets a sentence for what may be missing, or what a new cluster would refuse
   */
  public static String export(Cluster cluster, Consumer<String> warnings) {
    return new ClusterExport(cluster, warnings).text();
  }

  /** The text of a file that has only these ACLs. */
  public static String ofAcls(List<Acl> acls, Consumer<String> warnings) {
    return toYaml(Map.of("acls", AclsSection.export(acls, warnings)));
  }

  static String toYaml(Map<String, ?> file) {
    return new Dump(
            DumpSettings.builder()
                .setSchema(new CoreSchema())
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setIndicatorIndent(2)
                .setIndentWithIndicator(true)
                .setSplitLines(false)
                .setUseUnicodeEncoding(false)
                .setDereferenceAliases(true)
                .build())
        .dumpToString(file);
  }
}
