package io.millrace.partition;

import static io.millrace.partition.TieredReplicas.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.AppendOrigin;
import io.millrace.model.status.StoreStall;
import io.millrace.tier.InMemoryStore;
import io.millrace.tier.Manifests;
import io.millrace.tier.ObjectAudit;
import io.millrace.tier.TierStatus;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas whose store has lost objects after their upload. */
class LostObjectsTest {
  private TieredReplicas world = new TieredReplicas("local.retention.bytes", "100000");

  private void upload(int rounds, int batches) {
    for (int round = 0; round < rounds; round++) {
      world.write(batches, "r");
      world.upload();
    }
  }

  private String object(int round, String kind) throws IOException {
    return Manifests.reachable(world.store, world.pointer).stream()
        .filter(name -> name.startsWith("folder/" + round + "-") && name.endsWith(kind))
        .findFirst()
        .orElseThrow();
  }

  private void awaitAudit() {
    world.time.advanceMs(TimeUnit.HOURS.toMillis(6));
    world.upload();
  }

  private TierStatus.Upload status(int node) {
    return world.node(node).partition.tier().status().orElseThrow();
  }

  private void assertRestores(List<String> values) {
    world.restore();
    world.upload();
    assertThat(world.leader().values(false)).isEqualTo(values);
  }

  @ParameterizedTest
  @ValueSource(strings = {"emptied", "down", "taken"})
  void shouldKeepSegmentsWhileTheStoreIs(String fault) {
    // given
    upload(3, 20);
    switch (fault) {
      case "down" -> world.setStoreDown(true);
      case "taken" -> world.ownsStore = false;
      default -> {
        world.store.objects().clear();
        world.store.before(
            request -> {
              if (request.kind() == InMemoryStore.Kind.PUT) {
                throw new IOException("the store has no owner");
              }
            });
      }
    }

    // when
    world.set("local.retention.ms", "0");
    world.upload();

    // then
    assertThat(world.replicas).allMatch(each -> each.log.startOffset() == 0);
    world.ownsStore = true;
    world.setStoreDown(false);
    world.upload();
    assertThat(world.replicas).allMatch(each -> each.log.startOffset() == 60);
    assertRestores(values("r", 0, 60));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldUploadAnObjectAgainBeforeItsSegmentsGo(boolean isMissing) throws IOException {
    // given
    upload(3, 20);
    world
        .store
        .objects()
        .compute(object(2, ".records"), (name, old) -> isMissing ? null : new byte[0]);

    // when
    world.set("local.retention.bytes", "0");
    world.upload();

    // then
    assertThat(world.replicas).allMatch(each -> each.log.startOffset() > 40);
    assertThat(world.pointer.round()).isEqualTo(4);
    assertRestores(values("r", 0, 60));
  }

  @Test
  void shouldReplaceAnObjectWithinAPageThatNobodyReads() throws IOException {
    // given: a new leader does not merge the small objects before it
    for (int leader = 0; leader < 4; leader++) {
      world.elect(0, 1, 2);
      upload(90, 1);
    }
    assertThat(object(356, ".page")).isNotEmpty();
    world.store.objects().remove(object(10, ".records"));

    // when
    awaitAudit();

    // then
    assertThat(status(0).stall()).isEqualTo(StoreStall.NONE);
    assertRestores(values("r", 0, 360));
  }

  @Test
  void shouldReplaceTheObjectsOfACompactedTopic() throws IOException {
    // given
    world = new TieredReplicas("cleanup.policy", "compact");
    world.append(TestBatches.keyed("a=1"), AppendOrigin.CLIENT);
    world.upload();
    world.store.objects().remove(object(1, ".records"));

    // when
    awaitAudit();

    // then
    assertRestores(List.of("1"));
  }

  @Test
  void shouldReportAnObjectThatNoNodeHasUntilItIsBack() throws IOException {
    // given
    world.set("local.retention.bytes", "0");
    upload(3, 20);
    String name = object(2, ".records");
    byte[] bytes = world.store.objects().remove(name);

    // when
    awaitAudit();
    upload(1, 40);

    // then
    assertThat(status(0).stall()).isEqualTo(StoreStall.HISTORY);
    assertThat(status(0).problem()).contains(name, "offsets 20 to 39");
    assertThat(world.leader().log.startOffset()).isGreaterThan(80);
    world.store.objects().put(name, bytes);
    world.upload();
    assertThat(status(0).stall()).isEqualTo(StoreStall.NONE);
  }

  @Test
  void shouldKeepTheLastCopyOnFollowersUntilOneLeads() throws IOException {
    // given
    upload(3, 20);
    world.node(2).wipe();
    world.elect(0, 1);
    world.upload();
    world.elect(0, 1, 2);
    world.elect(2, 0, 1);
    world.store.objects().remove(object(1, ".records"));

    // when
    world.set("local.retention.bytes", "0");
    world.upload();

    // then
    assertThat(status(0).stall()).isEqualTo(StoreStall.LOCAL_RETENTION);
    world.elect(0, 1, 2);
    world.upload();
    assertThat(ObjectAudit.of(world.store, world.pointer, 0)).isEmpty();
    assertRestores(values("r", 0, 60));
  }

  @Test
  void shouldNotAskTheStoreWhileNoSegmentIsDue() {
    // given
    world.set("local.retention.bytes", "1500");
    upload(3, 20);
    world.upload();
    int requests = world.store.requests().size();

    // when
    world.pass(60_000);

    // then
    assertThat(world.store.requests()).hasSize(requests);
  }

  @Test
  void shouldCopyANewReplicaFromItsLeaderIfTheStoreLacksAnObject() throws IOException {
    // given
    upload(3, 20);
    world.store.objects().remove(object(2, ".records"));

    // when
    world.node(2).wipe();
    world.elect(0, 1);
    world.upload();

    // then
    assertThat(world.node(2).values(false)).isEqualTo(values("r", 0, 60));
  }
}
