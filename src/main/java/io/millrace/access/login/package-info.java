/**
 * The log-in of clients: SASL mechanisms, passwords, tokens and certificates, the same for all
 * endpoints.
 *
 * <p>Threading: as each class says; nothing here has threads or clocks of its own.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.access.login;
