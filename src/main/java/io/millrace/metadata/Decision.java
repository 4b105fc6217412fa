package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The controller's answer to a request.
 *
 * @param <T> the result of an accepted request
 */
public sealed interface Decision<T> {
  /**
   * Accepted, once this proposal is committed.
   *
   * @param result the result to return then, not before
   */
  record Propose<T>(Proposal proposal, T result) implements Decision<T> {}

  /**
   * Accepted without a change: the request only validates, or the state is as requested already.
   * That may depend on pending proposals, so the answer waits for them.
   */
  record Unchanged<T>(T result) implements Decision<T> {}

  /** Refused; the sentence says what was wrong, what was expected and what to do. */
  record Refused<T>(ErrorCode code, String sentence) implements Decision<T> {}

  /**
   * Begun: this proposal is the first part of the decision.
   *
   * @param rest decides the rest; call it once, after the proposal is committed
   */
  record Part<T>(Proposal proposal, Supplier<Decision<T>> rest) implements Decision<T> {}

  /** This decision, and another that is made once this one is committed. */
  default <R> Decision<R> andThen(Function<T, Decision<R>> next) {
    return switch (this) {
      case Propose<T> last -> new Part<>(last.proposal(), () -> next.apply(last.result()));
      case Part<T> part -> {
        Supplier<Decision<T>> rest = part.rest();
        yield new Part<>(part.proposal(), () -> rest.get().andThen(next));
      }
      case Refused<T> refused -> new Refused<>(refused.code(), refused.sentence());
      default -> next.apply(((Unchanged<T>) this).result());
    };
  }

  /** The same decision with another result. */
  default <R> Decision<R> map(Function<T, R> mapper) {
    if (this instanceof Propose<T> last) {
      return new Propose<>(last.proposal(), mapper.apply(last.result()));
    } else if (this instanceof Part<T> part) {
      Supplier<Decision<T>> rest = part.rest();
      return new Part<>(part.proposal(), () -> rest.get().map(mapper));
    }
    return andThen(result -> new Unchanged<>(mapper.apply(result)));
  }
}
