package io.millrace.testing;

import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.link.LinkChange;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.PromotionTerms;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Links and mirrors with every field set. */
public final class TestLinks {
  public static final LinkImage LINK =
      new LinkImage(
          "east",
          MirrorState.PAUSED,
          LinkSettings.of(Map.of("bootstrap.servers", "kafka.example:9092", "prefix", "east.")),
          Map.of("retention.ms", "1000"),
          new PromotionTerms(12, List.of("group:a, b", "schema:1")));
  private static final MirrorImage.Gap GAP = new MirrorImage.Gap(1, 2, 1L << 40, 4);
  private static final MirrorImage.PartitionEnd END = new MirrorImage.PartitionEnd(5, 6, 7);
  private static final TopicName SOURCE = new TopicName("orders");
  public static final MirrorImage MIRROR =
      new MirrorImage(
          "east",
          SOURCE,
          "id",
          MirrorState.STOPPED,
          "why",
          Set.of("retention.ms"),
          3,
          List.of(GAP),
          Optional.empty());
  public static final MirrorImage PROMOTED =
      MIRROR.ended(MirrorState.PROMOTED, new MirrorImage.Ending(65_536, 8, List.of(END)));

  private TestLinks() {}

  /** One change of each kind. */
  public static Stream<LinkChange> changes() {
    TopicId id = new TopicId(-7, 9);
    return Stream.of(
        new LinkChange.StoreLink(LINK.settings().given(), LINK.overrides(), true),
        new LinkChange.DeleteLink(),
        new LinkChange.SwitchLink(MirrorState.PROMOTING, List.of(SOURCE)),
        new LinkChange.FollowSource(SOURCE, "id", "old", List.of(3, 0), LINK.overrides(), 9),
        new LinkChange.NoteMirror(id, "why", 10, List.of(GAP)),
        new LinkChange.EndMirrors(
            MirrorState.FAILING_OVER, List.of(new LinkChange.MirrorEnds(id, List.of(END))), 11));
  }
}
