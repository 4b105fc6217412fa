package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.testing.TestImage;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The addresses of two nodes, each written as label/host/port. */
class ListenerProblemsTest {
  @ParameterizedTest
  @CsvSource({
    "KAFKA/lb/1, KAFKA/lb/1, both advertise lb:1",
    "BUS/a/7 KAFKA/localhost/1, BUS/b/7 KAFKA/localhost/2, on another host",
    "KAFKA:IN/a/1 KAFKA:OUT/a/2, KAFKA/b/1, Node 2 is missing the listener OUT",
    "KAFKA:IN/a/1, KAFKA:INSIDE/b/1, Node 2 is missing the listener IN"
  })
  void shouldNameAnAddressThatCannotWork(String own, String other, String text) {
    assertThat(problems(own, other))
        .extracting(Problem::text)
        .singleElement()
        .asString()
        .contains(text);
  }

  @ParameterizedTest
  @CsvSource({
    "BUS/127.0.0.1/7 KAFKA/localhost/1, BUS/127.0.0.2/7 KAFKA/localhost/2",
    "BUS/a/7 KAFKA:I/a/1 KAFKA:H/localhost/2, BUS/b/7 KAFKA:H/localhost/3 KAFKA:I/b/1",
    "KAFKA:IN/a/1, KAFKA/b/1"
  })
  void shouldAcceptTheUsualAddresses(String own, String other) {
    assertThat(problems(own, other)).isEmpty();
  }

  private static List<Problem> problems(String own, String other) {
    return new ListenerProblems(new NodeId(1))
        .problems(TestImage.of(1, "c", List.of(broker(1, own), broker(2, other)), List.of()));
  }

  private static BrokerImage broker(int id, String endpoints) {
    return TestImage.broker(new NodeId(id), 1, false)
        .at(
            Stream.of(endpoints.split(" ", -1))
                .map(text -> text.split("/", -1))
                .map(at -> BrokerEndpoint.labelled(at[0], at[1], Integer.parseInt(at[2])))
                .toList());
  }
}
