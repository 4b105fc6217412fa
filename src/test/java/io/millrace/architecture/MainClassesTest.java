package io.millrace.architecture;

import org.junit.platform.suite.api.AfterSuite;
import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/**
 * The tests that read all main classes. As a suite they share one JVM, and one import of several
 * seconds. {@code suite.members} in the POM keeps them from running twice.
 */
@Suite
@SelectClasses({
  AddressesTest.class,
  ArchitectureTest.class,
  ClassCyclesTest.class,
  ClientJarTest.class,
  TestBrokerJarTest.class,
  UserFilesTest.class,
  VertxInternalsTest.class
})
class MainClassesTest {

  @AfterSuite
  static void freeTheHeap() {
    ImportedClasses.forgetMain();
  }
}
