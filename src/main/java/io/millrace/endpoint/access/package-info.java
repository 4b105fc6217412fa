/**
 * Access control of clients on every listener: log-ins, the rights that requests need, the audit
 * log, and the only way from a client's names to topics, groups and the controller.
 *
 * <p>Threading: said by each class.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.access;
