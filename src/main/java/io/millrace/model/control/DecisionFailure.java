package io.millrace.model.control;

/**
 * A decision that the controller could not commit at its last attempt.
 *
 * @param action such as "register node 3"
 */
public record DecisionFailure(String action, String cause) {}
