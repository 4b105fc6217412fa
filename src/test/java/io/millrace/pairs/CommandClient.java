package io.millrace.pairs;

import io.millrace.pairs.Message.Stored;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/** The commands {@code produce} and {@code consume}. */
final class CommandClient extends Client {
  CommandClient(Trial trial, Login login) {
    super(trial, login);
  }

  @Override
  OptionalLong write(int partition, List<Message> messages) throws IOException {
    Path file = trial.cluster().folder().resolve(login.user() + ".jsonl");
    Files.write(file, messages.stream().map(each -> each.json(partition).encode()).toList());
    login.run(
        "produce %s --input records --partition %s --compression %s"
            .formatted(topic, partition, trial.producerCompression()),
        file.toString());
    return OptionalLong.empty();
  }

  /** A read from an offset follows the partition, and must end at the offset of its end. */
  @Override
  List<Stored> read(Read read) throws IOException {
    long end = trial.model(read.partition()).end(read.committed());
    return consume(
        "--partition %s --from %s --property isolation.level=read_%s%s"
            .formatted(
                read.partition(),
                read.from(),
                read.isolation(),
                read.offset() < 0 ? "" : " --follow --until " + end),
        read.filter());
  }

  @Override
  List<Stored> readAsMember(String group, Filter filter, Step beforeLeaving) throws IOException {
    return consume("--group " + group, filter);
  }

  private List<Stored> consume(String options, Filter filter) throws IOException {
    return login
        .run("consume " + topic + " --format json " + options, filter.options())
        .lines()
        .map(JsonObject::new)
        .map(each -> Stored.of(each.getInteger("partition"), each))
        .toList();
  }
}
