/**
 * The parts that all verticles of the server share, and the gateway that receives other nodes'
 * requests. A verticle decodes a message, calls a plain class, executes the result and replies.
 *
 * <p>Threading: a verticle runs on its context only.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle;
