/**
 * The backup in the object store: its owner, its catalogs, and the deletion of what none of them
 * needs.
 *
 * <p>Threading: as each class says. Whatever uses the store blocks.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.tier.backup;
