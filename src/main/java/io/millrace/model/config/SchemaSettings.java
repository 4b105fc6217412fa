package io.millrace.model.config;

import java.util.List;

/** The settings of the schema registry. */
public final class SchemaSettings {
  public static final Setting<Integer> SCHEMA_REGISTRY_PORT =
      Setting.integer("schema.registry.port", -1, -1, 65_535)
          .doc(
              "Port of http.host with the schema registry at / instead of /registry; 0 for any free"
                  + " port, -1 to disable.");
  public static final Setting<Integer> SCHEMA_MAX_BYTES =
      Setting.integer("schema.max.bytes", 1 << 20, 1_024, 16 << 20)
          .doc("Maximum length of a schema that is registered.");

  public static final Setting<Long> SCHEMA_MEMORY_BYTES =
      Setting.longInteger("schema.memory.bytes", 0, 0, Long.MAX_VALUE)
          .doc(
              "Memory for parsed schemas and for decoding or encoding values; more is rejected."
                  + " 0 for 1/4 of the heap.");

  static final List<Setting<?>> ALL = Setting.constantsOf(SchemaSettings.class);

  private SchemaSettings() {}
}
