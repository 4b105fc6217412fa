/**
 * A broker for an application's tests, in a process of its own: {@link io.millrace.test.Millrace}
 * for JUnit, and {@link io.millrace.test.MillraceBroker} for everything else. This package is the
 * artifact {@code millrace-test}.
 *
 * <p>May import: nothing of Millrace. JUnit and Spring only in classes that they load themselves,
 * and no other library, because the artifact brings none.
 *
 * <p>Threading: thread-safe. A daemon thread reads the replies of each broker.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.test;
