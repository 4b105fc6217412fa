package io.millrace.cli.apply;

import io.millrace.model.TopicName;
import io.millrace.model.config.RetentionChange;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TableRetention;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A topic whose own settings and whose defaults may both change. That takes two requests, and
 * retention may run between them.
 */
record RetentionSteps(
    TopicName topic, SettingChanges own, SettingValues oldDefaults, SettingValues newDefaults) {
  /** The stage at which the topic keeps no less meanwhile than before, or than afterwards. */
  Optional<Plan.Stage> safeStage() {
    if (isSafe(unchanged(newDefaults))) {
      return Optional.of(Plan.Stage.TOPICS);
    }
    return isSafe(changed(oldDefaults))
        ? Optional.of(Plan.Stage.TOPICS_BEFORE_DEFAULTS)
        : Optional.empty();
  }

  private boolean isSafe(SettingValues meanwhile) {
    return Stream.of(before(), after())
        .anyMatch(end -> !RetentionChange.between(end, meanwhile).keepsLess());
  }

  /** The records that the topic keeps now, and will not keep afterwards. */
  List<String> losses() {
    RetentionChange change = RetentionChange.between(before(), after());
    List<String> losses = new ArrayList<>();
    if (change.maxAgeMs() >= 0) {
      losses.add("records older than " + change.maxAgeMs() + " ms");
    }
    if (change.maxBytes() >= 0) {
      losses.add("records beyond " + change.maxBytes() + " bytes in a partition");
    }
    if (change.compacts()) {
      losses.add("older records of each key");
    }
    if (change.leavesStore()) {
      losses.add("its records in the object store");
    }
    return losses;
  }

  SettingValues before() {
    return unchanged(oldDefaults);
  }

  SettingValues after() {
    return changed(newDefaults);
  }

  private SettingValues unchanged(SettingValues defaults) {
    return TableRetention.completed(
        TieredTopics.inForce(topic, TopicSettings.of(own.before()), defaults));
  }

  private SettingValues changed(SettingValues defaults) {
    return TableRetention.completed(
        TieredTopics.afterChanges(topic, TopicSettings.of(own.before()), own.changes(), defaults));
  }
}
