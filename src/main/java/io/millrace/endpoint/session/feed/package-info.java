/**
 * The feeds of a node. A feed follows the end of one partition for all of the node's event loops,
 * and passes each loop the records that its readers want.
 *
 * <p>Threading: the feeds of a topic run on one event loop, their home. Other loops reach them
 * through tasks.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.session.feed;
