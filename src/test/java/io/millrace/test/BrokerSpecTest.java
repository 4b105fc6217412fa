package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BrokerSpecTest {
  @Millrace(
      topics = {"a", "b"},
      settings = {"x=1=2", "y="})
  private static class Plain {}

  @Millrace(
      topics = {"b", "a", "a"},
      settings = {"y =", "x = 1=2"})
  @Retention(RetentionPolicy.RUNTIME)
  private @interface Own {}

  @Own
  private interface Marked {}

  private static final class Inheriting extends Plain {}

  private static final class Implementing implements Marked {}

  @Millrace(fresh = true)
  private static class Fresh {}

  private static final class AlsoFresh extends Fresh {}

  @Own
  private static final class Overriding extends Fresh {}

  @Millrace(settings = "x")
  private static final class WithoutValue {}

  @Millrace(settings = {"x=1", "x=2"})
  private static final class Twice {}

  @ParameterizedTest
  @ValueSource(classes = {Plain.class, Inheriting.class, Implementing.class, Overriding.class})
  void shouldShareABrokerHoweverItIsAskedFor(Class<?> type) {
    assertThat(BrokerSpec.of(type))
        .contains(
            new BrokerSpec(Set.of("a", "b"), -1, Map.of("x", "1=2", "y", ""), Optional.empty()));
  }

  @Test
  void shouldGiveEachSubclassAFreshBroker() {
    assertThat(BrokerSpec.of(AlsoFresh.class).flatMap(BrokerSpec::owner)).contains(AlsoFresh.class);
  }

  @Test
  void shouldFindNoneWithoutTheAnnotation() {
    assertThat(BrokerSpec.of(Runnable.class)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(classes = {WithoutValue.class, Twice.class})
  void shouldNameAMalformedSetting(Class<?> type) {
    assertThatThrownBy(() -> BrokerSpec.of(type))
        .hasMessageContainingAll(type.getName(), "the setting 'x", "expected name=value");
  }
}
