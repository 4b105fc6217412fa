package io.millrace.endpoint.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicId;
import io.millrace.model.image.SplitObstacle;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.MirrorState;
import io.millrace.testing.TestImage;
import io.millrace.testing.TestLinks;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SplitAlternativesTest {
  @Test
  void shouldSayThatAMirrorFollowsASplitWithoutItsOrder() {
    // given
    TopicImage mirror =
        TestImage.topic(new TopicId(1, 2), "orders", 1, Map.of())
            .withMirror(TestLinks.MIRROR.in(MirrorState.COPYING, "").of("east", Set.of()));

    // when
    String text =
        new SplitAlternatives(mirror, mirror.settings(), true).around(SplitObstacle.MIRROR);

    // then
    assertThat(text)
        .contains("a key's new records before its old ones")
        .endsWith("'millrace link promote --topic=orders east'");
  }
}
