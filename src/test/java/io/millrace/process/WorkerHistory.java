package io.millrace.process;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The account of one queue of {@link WorkersRun}, and its verdict: what the handlers saw, the dead
 * letters, and what was done to workers and nodes. A job is named KIND-KEY-NUMBER. All times are of
 * this machine's wall clock.
 */
final class WorkerHistory {
  static final int DEFAULT_LOCK_MS = 30_000;
  private static final int WORKERS = 3;

  /** The time in which an answer or a dead letter gets through, also while leaders change. */
  private static final int FAILOVER_MS = 10_000;

  /** The settings of a queue. */
  record Queue(String name, int lockMs, int limit, boolean isByKey) {
    boolean hasDefaults() {
      return lockMs == DEFAULT_LOCK_MS;
    }

    int jobTimeoutMs() {
      return 2 * lockMs;
    }
  }

  /** A stretch of time. */
  record Span(long fromMs, long toMs) {
    boolean meets(Span other) {
      return Math.max(fromMs, other.fromMs) < Math.min(toMs, other.toMs);
    }
  }

  private record Attempt(String job, int count) {
    String key() {
      return job.split("-", -1)[1];
    }
  }

  private record Call(
      Attempt attempt, String worker, boolean isHandler, long givenMs, Span time, String outcome) {
    Call ended(long ms, String how) {
      return new Call(attempt, worker, isHandler, givenMs, new Span(time.fromMs(), ms), how);
    }
  }

  private record Letter(Attempt attempt, String text, long seenMs) {}

  private final Queue queue;
  private final Set<String> jobs = new LinkedHashSet<>();
  private final List<Call> calls = new ArrayList<>();
  private final Map<Attempt, Letter> letters = new LinkedHashMap<>();
  private final Map<String, List<Span>> stalls = new HashMap<>();
  private final Map<String, Long> deaths = new HashMap<>();
  private final List<Span> outages = new ArrayList<>();

  /** The events each of which can cost one job its last attempt before a handler has begun it. */
  private final List<Span> losses = new ArrayList<>();

  WorkerHistory(Queue queue) {
    this.queue = queue;
  }

  Queue queue() {
    return queue;
  }

  void onSent(String job) {
    jobs.add(job);
  }

  void onLetter(String job, int count, String text, long seenMs) {
    Attempt attempt = new Attempt(job, count);
    letters.putIfAbsent(attempt, new Letter(attempt, text, seenMs));
  }

  /** A worker was paused, or its event loop was blocked. */
  void onStalled(String worker, long fromMs, long toMs) {
    // Afterwards it reads records that have aged in its socket.
    stalls
        .computeIfAbsent(worker, first -> new ArrayList<>())
        .add(new Span(fromMs, toMs + queue.lockMs()));
    losses.add(new Span(fromMs, toMs));
  }

  void onKilled(String worker, long ms) {
    deaths.put(worker, ms);
    losses.add(new Span(ms, ms));
  }

  /** With a limit of 1, a job that a killed node may have sent to a worker is not sent again. */
  void onOutage(Span time, boolean isKill) {
    outages.add(time);
    if (isKill && queue.limit() == 1) {
      losses.addAll(Collections.nCopies(WORKERS, time));
    }
  }

  /**
   * Takes the journal of a worker that has ended. Its lines are: time, job, count, event, number.
   */
  void read(String worker, boolean isHandler, List<String> journal) {
    Map<Attempt, Call> open = new HashMap<>();
    for (String line : journal) {
      String[] words = line.split(" ", -1);
      long ms = Long.parseLong(words[0]);
      Attempt attempt = new Attempt(words[1], Integer.parseInt(words[2]));
      switch (words[3]) {
        case "begin" ->
            open.put(
                attempt,
                new Call(
                    attempt, worker, isHandler, Long.parseLong(words[4]), new Span(ms, ms), ""));
        case "blocks" -> onStalled(worker, ms, ms + Long.parseLong(words[4]));
        // This explains no loss: the worker had a job, so no other was its only one.
        case "crashed" -> deaths.put(worker, ms);
        default ->
            calls.add(Objects.requireNonNull(open.remove(attempt), line).ended(ms, words[3]));
      }
    }
    for (Call call : open.values()) {
      Long diedMs = deaths.get(worker);
      calls.add(
          diedMs == null
              ? call.ended(call.time().toMs(), "abandoned")
              : call.ended(diedMs, "died"));
    }
  }

  /** The breaches of the queue's promises, after all dead letters were delivered again. */
  List<String> findings() {
    List<String> found = new ArrayList<>();
    calls.sort(Comparator.comparingLong(call -> call.time().fromMs()));
    Set<String> undone = new LinkedHashSet<>(jobs);
    for (int at = 0; at < calls.size(); at++) {
      Call call = calls.get(at);
      Letter letter = letters.get(call.attempt());
      if (call.outcome().equals("done")) {
        undone.remove(call.attempt().job());
      } else if (call.outcome().equals("abandoned") && !call.attempt().job().startsWith("hang")) {
        found.add("not finished at a stop: " + call);
      } else if (call.outcome().equals("failed")
          && letter != null
          && isAnswered(call)
          && !letter.text().contains("cannot do " + call.attempt().job())) {
        found.add("dead without its reason: " + letter + " after " + call);
      }
      for (Call later : calls.subList(at + 1, calls.size())) {
        breachOf(call, later)
            .ifPresent(breach -> found.add(breach + ": " + call + " and " + later));
      }
    }
    undone.forEach(job -> found.add("never done: " + job));
    unexplainedLetters().forEach(letter -> found.add("dead but not begun: " + letter));
    return found;
  }

  private Optional<String> breachOf(Call first, Call later) {
    boolean isSameJob = first.attempt().job().equals(later.attempt().job());
    if (first.time().meets(later.time()) && locked(first).meets(locked(later))) {
      if (isSameJob || (queue.isByKey() && first.attempt().key().equals(later.attempt().key()))) {
        return Optional.of("twice at once");
      } else if (first.worker().equals(later.worker())
          && (mustBeAlone(first) || mustBeAlone(later))) {
        return Optional.of("a last attempt with a neighbour");
      }
    }
    if (first.attempt().equals(later.attempt()) && !first.outcome().equals("postponed")) {
      return Optional.of("an attempt was not counted");
    }
    boolean isRepeated =
        isSameJob
            && later.attempt().count() > first.attempt().count()
            && first.outcome().equals("done")
            && isAnswered(first);
    return isRepeated ? Optional.of("done within its lock, and run again") : Optional.empty();
  }

  /**
   * An attempt beyond the limit runs alone, and so does one whose job dies with its worker. A job
   * that was dead before has a later limit.
   */
  private boolean mustBeAlone(Call call) {
    Attempt attempt = call.attempt();
    int before =
        letters.keySet().stream()
            .filter(dead -> dead.job().equals(attempt.job()) && dead.count() < attempt.count())
            .mapToInt(Attempt::count)
            .max()
            .orElse(0);
    return queue.limit() == 1
        || attempt.count() > before + queue.limit()
        || (call.outcome().equals("died")
            && letters.containsKey(attempt)
            && locked(call).equals(call.time()));
  }

  /**
   * The part of a call in which its lock is certain. A client hands out no record with less than a
   * third of its lock, and a handler's is renewed while its worker and the nodes are well.
   */
  private Span locked(Call call) {
    Span time = call.time();
    boolean isRenewed = call.isHandler() && !isStalled(call, time) && !meetsOutage(time);
    long endMs = call.givenMs() + (isRenewed ? queue.jobTimeoutMs() : queue.lockMs() / 3);
    boolean mayBeOld = isStalled(call, new Span(call.givenMs() - 1, call.givenMs()));
    return new Span(time.fromMs(), mayBeOld ? 0 : Math.min(time.toMs(), endMs));
  }

  /** Whether a call ended within its lock, and nothing kept its answer from arriving in time. */
  private boolean isAnswered(Call call) {
    Span time =
        new Span(call.givenMs(), call.time().toMs() + Math.min(queue.lockMs(), FAILOVER_MS));
    boolean outlastsOutages = queue.hasDefaults() && call.outcome().equals("done");
    return locked(call).equals(call.time())
        && !isStalled(call, time)
        && deaths.getOrDefault(call.worker(), Long.MAX_VALUE) > time.toMs()
        && (outlastsOutages || !meetsOutage(time));
  }

  private boolean isStalled(Call call, Span time) {
    return stalls.getOrDefault(call.worker(), List.of()).stream().anyMatch(time::meets);
  }

  private boolean meetsOutage(Span time) {
    return outages.stream().anyMatch(time::meets);
  }

  /** A worker that wakes up may begin jobs that have died in its socket, which is too late. */
  private List<Letter> unbegunLetters() {
    Map<Attempt, Long> begunMs = new HashMap<>();
    calls.forEach(call -> begunMs.merge(call.attempt(), call.time().fromMs(), Math::min));
    return letters.values().stream()
        .filter(letter -> begunMs.getOrDefault(letter.attempt(), Long.MAX_VALUE) > letter.seenMs())
        .toList();
  }

  private List<Letter> unexplainedLetters() {
    List<Span> unused = new ArrayList<>(losses);
    List<Letter> unexplained = new ArrayList<>();
    for (Letter letter : unbegunLetters()) {
      unused.stream()
          .filter(loss -> loss.fromMs() <= letter.seenMs())
          .filter(loss -> letter.seenMs() <= loss.toMs() + queue.lockMs() + FAILOVER_MS)
          .min(Comparator.comparingLong(Span::toMs))
          .ifPresentOrElse(unused::remove, () -> unexplained.add(letter));
    }
    return unexplained;
  }

  /** Whether there was something to judge: dead letters, and calls in each form of worker. */
  boolean isEventful() {
    return !letters.isEmpty()
        && calls.stream().map(call -> call.worker().replaceAll("[.].*", "")).distinct().count()
            == WORKERS;
  }

  @Override
  public String toString() {
    return "%s: %s jobs, %s calls, %s dead letters (%s not begun), %s workers died, %s stalled"
        .formatted(
            queue,
            jobs.size(),
            calls.size(),
            letters.size(),
            unbegunLetters().size(),
            deaths.size(),
            stalls.size());
  }
}
