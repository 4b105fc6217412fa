package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.TierCommit;
import io.millrace.model.image.TierPointer;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BatchedTierCommitsTest {
  private static final TopicId TOPIC = new TopicId(1, 2);

  private final List<List<TierCommit>> commands = new ArrayList<>();
  private final Queue<Promise<ControllerResult.PartitionsDone>> replies = new ArrayDeque<>();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<Long> delays = new ArrayList<>();

  private final BatchedTierCommits commits =
      new BatchedTierCommits(
          command -> {
            commands.add(command.commits());
            Promise<ControllerResult.PartitionsDone> reply = Promise.promise();
            replies.add(reply);
            return reply.future();
          },
          (delayMs, task) -> {
            delays.add(delayMs);
            tasks.add(task);
          });

  @Test
  void shouldSendAtOnceAfterAQuietSecondAndElseInBatches() {
    // given
    CompletableFuture<ErrorCode> first = commit(0);
    tasks.remove().run();
    CompletableFuture<ErrorCode> second = commit(1);
    answer(ErrorCode.NONE);
    CompletableFuture<ErrorCode> third = commit(2);

    // when
    tasks.remove().run();
    answer(ErrorCode.FENCED_LEADER_EPOCH, ErrorCode.NONE);
    tasks.remove().run();
    CompletableFuture<ErrorCode> afterPause = commit(3);

    // then
    assertThat(delays).containsExactly(0L, 1_000L, 1_000L, 0L);
    assertThat(commands).extracting(List::size).containsExactly(1, 2);
    assertThat(first).isCompletedWithValue(ErrorCode.NONE);
    assertThat(second).isCompletedWithValue(ErrorCode.FENCED_LEADER_EPOCH);
    assertThat(third).isCompletedWithValue(ErrorCode.NONE);
    assertThat(afterPause).isNotDone();
  }

  @Test
  void shouldSplitWhatIsTooMuchForOneCommandAndGoOnAfterAFailure() {
    // given
    List<CompletableFuture<ErrorCode>> all =
        IntStream.rangeClosed(0, TierPointer.MAX_PER_COMMAND).mapToObj(this::commit).toList();

    // when
    tasks.remove().run();
    replies.remove().fail(new StreamException(ErrorCode.REQUEST_TIMED_OUT, "late"));
    tasks.remove().run();

    // then
    assertThat(all.get(0)).isCompletedWithValue(ErrorCode.REQUEST_TIMED_OUT);
    assertThat(commands).extracting(List::size).containsExactly(TierPointer.MAX_PER_COMMAND, 1);
    assertThat(delays).containsExactly(0L, 0L);
  }

  @Test
  void shouldAnswerEverythingWhenItIsClosed() {
    // given
    CompletableFuture<ErrorCode> sent = commit(0);
    tasks.remove().run();
    CompletableFuture<ErrorCode> waiting = commit(1);

    // when
    commits.close();

    // then
    assertThat(List.of(sent, waiting, commit(2)))
        .allSatisfy(answer -> assertThat(answer).isCompletedWithValue(ErrorCode.SHUTTING_DOWN));
  }

  private CompletableFuture<ErrorCode> commit(int partition) {
    return commits
        .commit(new PartitionId(TOPIC, partition), 0, TierPointer.request(0))
        .toCompletableFuture();
  }

  private void answer(ErrorCode... codes) {
    List<PartitionResult> results =
        Stream.of(codes)
            .map(code -> new PartitionResult(new PartitionId(TOPIC, 0), code, ""))
            .toList();
    replies.remove().complete(new ControllerResult.PartitionsDone(results, 1));
  }
}
