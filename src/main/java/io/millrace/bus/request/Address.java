package io.millrace.bus.request;

/**
 * An address of the event bus for messages of one type. Only {@link Addresses} creates them, so
 * that address names are defined in one place.
 *
 * @param value the name on the event bus
 * @param <M> the type of the messages
 */
public record Address<M>(String value, Scope scope, Class<M> messageType) {
  @Override
  public boolean equals(Object other) {
    return other instanceof Address<?> address && value.equals(address.value);
  }

  /** By the name alone, so that maps of addresses have the same order in every process. */
  @Override
  public int hashCode() {
    return value.hashCode();
  }

  @Override
  public String toString() {
    return value;
  }
}
