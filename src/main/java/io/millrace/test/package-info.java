/**
 * A broker for an application's tests, in a process of its own: {@link io.millrace.test.Millrace}
 * for JUnit, and {@link io.millrace.test.MillraceBroker} for everything else. This package is the
 * artifact {@code millrace-test}.
 *
 * <p>JUnit and Spring appear only in classes that they load themselves, because the artifact brings
 * no library.
 *
 * <p>Threading: thread-safe. A daemon thread reads the replies of each broker.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.test;
