package io.millrace.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A broker for the tests of a class, with JUnit 5 or 6. Constructors and methods get it as a
 * parameter of the type {@link MillraceBroker}, and Spring Boot is told its address.
 *
 * <p>Classes with equal annotations share a broker, with its records, unless they are {@link
 * #fresh}. Subclasses and nested classes inherit the annotation, and it can be put on an annotation
 * of your own.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(MillraceExtension.class)
public @interface Millrace {
  /** Topics that exist before the first test. */
  String[] topics() default {};

  /** The number of partitions of each of these topics; -1 for {@code num.partitions}. */
  int partitions() default -1;

  /** Settings of the broker, each as {@code name=value}. */
  String[] settings() default {};

  /** Whether the class gets an empty broker of its own, which is closed after its last test. */
  boolean fresh() default false;
}
