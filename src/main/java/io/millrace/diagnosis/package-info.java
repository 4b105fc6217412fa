/**
 * The diagnosis of a cluster: rules that find what is wrong and why in the state of groups,
 * partitions, nodes and clients, and the bounded records of what has happened: events, refusals,
 * rates over the last hour.
 *
 * <p>Threading: rules are functions; each record says who may use it.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.diagnosis;
