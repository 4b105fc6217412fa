/**
 * The history of partitions in an object store: the port to the store, and the formats, uploads and
 * reads of objects.
 *
 * <p>Threading: as each class says. Whatever takes an {@code ObjectStore} blocks.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.tier;
