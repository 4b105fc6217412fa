package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.millrace.bus.TypedBus;
import io.millrace.bus.request.Address;
import io.millrace.bus.request.Addresses;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An address without a consumer is dead, and one with two loses every other message. */
class AddressesTest {
  private final JavaClasses main = ImportedClasses.main();

  static Stream<String> families() {
    return Arrays.stream(Addresses.class.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .filter(method -> method.getReturnType() == Address.class)
        .map(Method::getName);
  }

  @ParameterizedTest
  @MethodSource("families")
  void shouldHaveOneKindOfConsumer(String family) {
    // when
    List<String> consumers =
        main.stream()
            .filter(type -> calls(type, Addresses.class, family))
            .filter(type -> calls(type, TypedBus.class, "consume"))
            .map(JavaClass::getSimpleName)
            .toList();

    // then
    assertThat(consumers).hasSize(1);
  }

  private static boolean calls(JavaClass type, Class<?> owner, String method) {
    return type.getMethodCallsFromSelf().stream()
        .anyMatch(
            call -> call.getTargetOwner().isEquivalentTo(owner) && call.getName().equals(method));
  }
}
