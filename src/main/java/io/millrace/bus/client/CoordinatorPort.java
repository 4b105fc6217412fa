package io.millrace.bus.client;

import io.millrace.bus.Sender;
import io.millrace.bus.request.CoordinatorRequest;
import java.util.function.BooleanSupplier;

/**
 * The connection to the coordinators of one type on one node.
 *
 * @param remote whether the coordinators are on another node
 * @param isFenced whether that other node is fenced now
 */
record CoordinatorPort(
    boolean remote, Sender<CoordinatorRequest> sender, BooleanSupplier isFenced) {}
