package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.LinkChanged;
import io.millrace.metadata.MetadataRecord.LinkDeleted;
import io.millrace.metadata.MetadataRecord.MirrorChanged;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.NamePattern;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkChange;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.PromotionTerms;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The rules for what users do with links; {@link MirrorRules} has those for what links do. */
final class LinkRules {
  private static final int MAX_PATTERN_INSTRUCTIONS = 20_000;

  private final NodeSettings settings;
  private final TopicRules topics;

  LinkRules(NodeSettings settings, TopicRules topics) {
    this.settings = settings;
    this.topics = topics;
  }

  RuleResult<Integer> change(MetadataState state, String name, LinkChange change) {
    RecordDraft draft = new RecordDraft(state);
    try {
      switch (change) {
        case LinkChange.StoreLink store -> store(draft, name, store);
        case LinkChange.DeleteLink _ -> delete(draft, state.cluster().requireLink(name));
        case LinkChange.SwitchLink wanted ->
            switchTo(draft, state.cluster().requireLink(name), wanted, PromotionTerms.NONE);
        default -> {
          requireInTime(state.cluster().requireLink(name), change);
          new MirrorRules(draft, topics, state.cluster().requireLink(name)).change(change);
        }
      }
    } catch (StreamException e) {
      return new RuleResult.Deny<>(e.code(), String.valueOf(e.getMessage()));
    }
    return draft.granted();
  }

  static RuleResult<Integer> promote(MetadataState state, ControllerCommand.PromoteLink wanted) {
    RecordDraft draft = new RecordDraft(state);
    try {
      switchTo(
          draft,
          state.cluster().requireLink(wanted.name()),
          new LinkChange.SwitchLink(MirrorState.PROMOTING, wanted.topics()),
          new PromotionTerms(wanted.deadlineMs(), wanted.accepted()));
    } catch (StreamException e) {
      return new RuleResult.Deny<>(e.code(), String.valueOf(e.getMessage()));
    }
    return draft.granted();
  }

  private static void requireInTime(LinkImage link, LinkChange change) {
    if (change instanceof LinkChange.EndMirrors end
        && end.state() == MirrorState.PROMOTING
        && link.terms().isOver(end.nowMs())) {
      throw refused("the time of the promotion is over");
    }
  }

  private void store(RecordDraft draft, String name, LinkChange.StoreLink store) {
    LinkImage before =
        store.isNew()
            ? new LinkImage(name, MirrorState.COPYING, LinkSettings.of(Map.of()), Map.of())
            : draft.image().requireLink(name);
    SettingValues overrides = TopicSettings.of(before.overrides());
    LinkImage link =
        new LinkImage(
            name,
            before.state(),
            before.settings().with(before.settings().effective(store.settings())),
            overrides.with(overrides.effective(store.overrides())).given(),
            before.terms());
    if (link.equals(draft.image().links().get(name))) {
      return;
    }
    if (store.isNew()) {
      checkNew(draft.image(), name);
    } else if (!link.settings()
        .get(LinkSettings.PREFIX)
        .equals(before.settings().get(LinkSettings.PREFIX))) {
      throw invalid("the prefix of a link cannot be changed, since its mirrors have their names");
    }
    check(draft.state(), link);
    LinkFileRules.bind(draft, before);
    LinkFileRules.bind(draft, link);
    draft.add(new LinkChanged(link));
    // At once, since they decide whether a mirror deletes what its source has deleted.
    new MirrorRules(draft, topics, link).applyOverrides();
  }

  private void checkNew(ClusterImage image, String name) {
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the name of a link is 1 to 64 of A-Z a-z 0-9 . _ - and begins with a letter or digit");
    }
    if (image.links().containsKey(name)) {
      throw refused(
          "link '%s' already exists; change it with 'millrace link alter'".formatted(name));
    }
    if (image.links().size() >= settings.get(ReplicationSettings.LINKS_MAX)) {
      throw refused(
          "there are %s links already (links.max); delete one".formatted(image.links().size()));
    }
  }

  private void check(MetadataState state, LinkImage link) {
    if (link.source().isEmpty()) {
      throw invalid("a link needs bootstrap.servers, the HOST:PORT of the source's Kafka listener");
    }
    for (Setting<String> pattern :
        List.of(
            LinkSettings.TOPICS,
            LinkSettings.GROUPS,
            LinkSettings.TOPICS_EXCLUDE,
            LinkSettings.GROUPS_EXCLUDE)) {
      String text = link.settings().get(pattern);
      GroupError error =
          NamePattern.check(
              pattern == LinkSettings.GROUPS ? text : LinkSettings.anyOf(text),
              MAX_PATTERN_INSTRUCTIONS);
      if (error.isError()) {
        throw invalid("%s: %s; '.*' stands for any text".formatted(pattern, error.reason()));
      }
    }
    if (link.overrides().containsKey(TopicSettings.SCHEMA_REGISTRY.name())) {
      throw invalid("schema.registry cannot be overridden; the promotion of _schemas sets it");
    }
    new TopicSettingRules(settings)
        .changes(state, new TopicName("mirror"), TopicSettings.of(Map.of()), link.overrides());
  }

  private static void delete(RecordDraft draft, LinkImage link) {
    List<TopicImage> all = draft.image().mirrorsOf(link.name());
    List<TopicImage> left =
        all.stream().filter(topic -> topic.readOnlyMirror().isPresent()).toList();
    if (!left.isEmpty()) {
      throw refused(
          "link '%s' still has mirrors, such as '%s'; promote or fail over the link, or pause it and delete them"
              .formatted(link.name(), left.get(0).name()));
    }
    for (TopicImage topic : all) {
      draft.add(new MirrorChanged(topic.id(), topic.mirror().orElseThrow().of("", Set.of())));
    }
    LinkFileRules.bind(draft, link);
    draft.add(new LinkDeleted(link.name()));
  }

  /** A promotion brings its own terms, so that nothing stays accepted from an earlier one. */
  private static void switchTo(
      RecordDraft draft, LinkImage link, LinkChange.SwitchLink wanted, PromotionTerms terms) {
    if (wanted.state() == MirrorState.PROMOTING && !link.state().isEnded()) {
      if (!terms.equals(link.terms())) {
        draft.add(new LinkChanged(link.on(terms)));
      }
    }
    switchTo(draft, draft.image().requireLink(link.name()), wanted);
  }

  private static void switchTo(RecordDraft draft, LinkImage link, LinkChange.SwitchLink wanted) {
    MirrorState next = wanted.state();
    if (next.isEnded() || next == MirrorState.STOPPED) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "a link cannot be switched to " + next);
    }
    if (next == MirrorState.PROMOTING && draft.image().mirrorsOf(link.name()).isEmpty()) {
      throw refused(
          "link '%s' has no mirror to promote; see 'millrace link describe %s'"
              .formatted(link.name(), link.name()));
    }
    boolean isNamed = !wanted.topics().isEmpty();
    if (!isNamed && changes("link '" + link.name() + "'", link.state(), next)) {
      draft.add(new LinkChanged(link.in(next)));
    }
    for (TopicImage topic :
        isNamed ? named(draft.image(), link, wanted) : draft.image().mirrorsOf(link.name())) {
      MirrorImage mirror = topic.mirror().orElseThrow();
      if (mirror.state() == MirrorState.STOPPED && next == MirrorState.PROMOTING) {
        throw refused(
            "mirror '%s' has stopped: %s; delete it, or take it as it is with 'millrace link failover %s --topic %s'"
                .formatted(topic.name(), mirror.reason(), link.name(), topic.name()));
      }
      boolean isLeftOut =
          mirror.state() == MirrorState.STOPPED
              ? next == MirrorState.PAUSED || (next == MirrorState.COPYING && !isNamed)
              : !isNamed && isFinal(mirror.state());
      if (!isLeftOut && changes("topic '" + topic.name() + "'", mirror.state(), next)) {
        draft.add(new MirrorChanged(topic.id(), mirror.in(next, "")));
      }
    }
  }

  private static List<TopicImage> named(
      ClusterImage image, LinkImage link, LinkChange.SwitchLink wanted) {
    List<TopicImage> mirrors = new ArrayList<>();
    for (TopicName name : new TreeSet<>(wanted.topics())) {
      mirrors.add(
          image
              .topic(name)
              .filter(
                  topic -> topic.mirror().filter(of -> of.link().equals(link.name())).isPresent())
              .orElseThrow(
                  () ->
                      new StreamException(
                          ErrorCode.NOT_FOUND,
                          "link '%s' has no mirror '%s'; 'millrace link describe %s' shows all"
                              .formatted(link.name(), name, link.name()))));
    }
    return mirrors;
  }

  private static boolean isFinal(MirrorState state) {
    return state.isEnded() || state == MirrorState.FAILING_OVER;
  }

  /** Whether a switch changes a state; one that is done already is answered as done. */
  private static boolean changes(String what, MirrorState now, MirrorState next) {
    boolean isDone =
        now == next
            || (now == MirrorState.PROMOTED && next == MirrorState.PROMOTING)
            || (now.isEnded() && next == MirrorState.FAILING_OVER);
    if (!isDone && isFinal(now)) {
      throw refused("%s is %s, and copies no more".formatted(what, now.text()));
    }
    return !isDone;
  }

  /** Refuses a change of settings that a mirror would undo, or that would let others write. */
  static <T> RuleResult<T> keepingMirror(ClusterImage image, RuleResult<T> change) {
    if (change instanceof RuleResult.Grant<T> granted) {
      for (MetadataRecord record : granted.records()) {
        Optional<String> refusal = refusal(image, record);
        if (refusal.isPresent()) {
          return new RuleResult.Deny<>(ErrorCode.POLICY_VIOLATION, refusal.get());
        }
      }
    }
    return change;
  }

  private static Optional<String> refusal(ClusterImage image, MetadataRecord record) {
    if (record instanceof MetadataRecord.PartitionsAdded added) {
      TopicImage topic = image.topic(added.topicId()).orElseThrow();
      return topic.readOnlyMirror().map(mirror -> mirror.refusal(topic.name()));
    } else if (record instanceof MetadataRecord.TopicSettingsChanged changed) {
      TopicImage topic = image.topic(changed.topicId()).orElseThrow();
      return topic
          .readOnlyMirror()
          .flatMap(mirror -> refusal(topic, mirror, changed.changes().keySet()));
    }
    return Optional.empty();
  }

  private static Optional<String> refusal(TopicImage topic, MirrorImage mirror, Set<String> names) {
    if (names.contains(TopicSettings.SCHEMA_REGISTRY.name())) {
      return Optional.of(mirror.refusal(topic.name()));
    }
    return names.stream()
        .filter(
            name ->
                LinkImage.FOLLOWED_SETTINGS.contains(name) || mirror.overridden().contains(name))
        .sorted()
        .findFirst()
        .map(
            name ->
                "topic '%s' is a mirror, whose %s follows its link; override it with 'millrace link alter %s --config %s=VALUE'"
                    .formatted(topic.name(), name, mirror.link(), name));
  }

  private static StreamException invalid(String sentence) {
    return new StreamException(ErrorCode.INVALID_CONFIG, sentence);
  }

  private static StreamException refused(String sentence) {
    return new StreamException(ErrorCode.POLICY_VIOLATION, sentence);
  }
}
