/**
 * The verticles of the cluster's metadata: the metadata log, the controller while this node leads
 * it, and this node's registration as a broker.
 *
 * <p>Threading: the context of the metadata verticle.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle.controller;
