package io.millrace.metadata;

import io.millrace.model.StreamException;
import io.millrace.model.image.ProcessIncarnation;
import java.io.IOException;

/**
 * A node's durable record of its registrations. A process stores its grant before it serves, and
 * only a grant raises the number that the next process registers with. So an older copy of the
 * directory is refused however often it tries.
 *
 * <p>A process can end between a grant and its storing. The next one then sends that registration
 * again, which the controller answers alike whether it had arrived or not, and then its own.
 *
 * <p>Threading: safe from any thread; what throws IOException blocks.
 */
public interface RegistrationRecord {

  /** The identity of this process. */
  ProcessIncarnation own();

  /** The process to register next: an earlier one that got no answer, else this one. */
  ProcessIncarnation next();

  /** Durably records that the registration of this process was granted. */
  void granted(ProcessIncarnation process, long brokerEpoch) throws IOException;

  /**
   * Durably records that the controller knows of a later process.
   *
   * @param reason the controller's
   * @return the error that ends this start
   */
  StreamException superseded(String reason) throws IOException;
}
