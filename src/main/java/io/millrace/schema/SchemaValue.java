package io.millrace.schema;

import io.millrace.model.schema.SchemaMode;
import io.millrace.model.schema.SubjectConfig;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The value of a record of {@code _schemas}, of the kind that its key names. */
public sealed interface SchemaValue
    permits SchemaVersion,
        SchemaValue.Config,
        SchemaValue.Mode,
        SchemaValue.DeletedVersions,
        SchemaValue.HighestIds {

  /**
   * The settings of a subject, a context or the registry.
   *
   * @param validates {@code validateNewSchemas}; null if it is not set
   */
  record Config(SubjectConfig config, @Nullable Boolean validates) implements SchemaValue {
    public static final Config UNSET = new Config(new SubjectConfig("", false));

    public Config(SubjectConfig config) {
      this(config, null);
    }
  }

  record Mode(SchemaMode mode) implements SchemaValue {}

  /** All versions of the subject up to this one are deleted, but not for good. */
  record DeletedVersions(int lastVersion) implements SchemaValue {}

  /**
   * The highest ids that schemas ever had, so that none is given again after its schema is removed.
   */
  record HighestIds(Map<String, Integer> byContext) implements SchemaValue {
    public HighestIds {
      byContext = Map.copyOf(byContext);
    }
  }
}
