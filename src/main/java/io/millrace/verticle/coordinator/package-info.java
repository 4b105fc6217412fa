/**
 * The runtime of coordinators of any type: loads each one from its partition of an internal topic,
 * commits its decisions there, and releases replies and effects once they are committed. {@link
 * io.millrace.verticle.coordinator.CoordinatorRuntime} defines the model.
 *
 * <p>Threading: all coordinators of one type run on one event loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle.coordinator;
