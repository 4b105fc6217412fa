package io.millrace.model;

/**
 * The outcome for one partition when an operator accepts a loss; of a dry run, what it would be.
 *
 * @param accepted whether records are given up
 * @param served whether the partition has a leader afterwards
 * @param text what is lost, or why nothing is given up
 */
public record LossReport(int partition, boolean accepted, boolean served, String text) {}
