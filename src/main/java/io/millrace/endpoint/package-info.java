/**
 * The parts that all listeners share: TLS from PEM files, bind rules, connection limits, frames and
 * their memory, the node's state, and the interface by which an endpoint adds routes to the HTTP
 * listener.
 *
 * <p>Threading: said by each class.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint;
