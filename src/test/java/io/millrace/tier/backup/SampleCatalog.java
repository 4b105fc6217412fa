package io.millrace.tier.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.User;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.TestAccess;
import io.millrace.testing.TestImage;
import io.millrace.testing.TestLinks;
import io.millrace.tier.backup.Catalog.Position;
import io.millrace.tier.backup.Catalog.SchemaEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A catalog with something of each kind. */
final class SampleCatalog {
  static final TopicPartition PARTITION = TopicPartition.of("orders", 1);
  static final TopicImage TOPIC =
      TestImage.topic(new TopicId(1, 2), "orders", 2, Map.of("retention.ms", "1000"));
  static final User USER =
      new User("ada", false, List.of(TestAccess.verifier(ScramMechanism.values()[0], 7)));
  static final AccessImage ACCESS =
      AccessImage.EMPTY
          .withUser(USER)
          .withAcls(List.of(TestAccess.mayRead("ada", "orders")))
          .withKey(KeyPurpose.TICKETS, new ClusterKey(OpaqueBytes.of(new byte[32]), 0));

  static final List<SchemaEntry> SCHEMAS =
      List.of(
          new SchemaEntry(UTF_8.encode("key"), UTF_8.encode("value")),
          new SchemaEntry(UTF_8.encode("gone"), null));

  private SampleCatalog() {}

  /** The schemas, which are too few to need a file. */
  static LastRecords schemas() throws IOException {
    LastRecords records = new LastRecords(Path.of("unused"), Long.MAX_VALUE);
    records.add(new SchemaEntry(UTF_8.encode("gone"), UTF_8.encode("replaced")));
    for (SchemaEntry entry : SCHEMAS) {
      records.add(entry);
    }
    return records;
  }

  static Catalog of(Catalog.Id id) {
    return new Catalog(
        id,
        TestImage.of(
                id.index(),
                "cluster",
                List.of(TestImage.broker(new NodeId(1), 1, false)),
                List.of(TOPIC))
            .withMetadataVersion(Feature.latestVersion())
            .withAccess(ACCESS)
            .withLink(TestLinks.LINK.name(), TestLinks.LINK),
        List.of(
            new Position("grüne", false, PARTITION, 1L << 40, 3, "note"),
            new Position("workers", true, PARTITION, 5, -1, "")),
        List.of(PARTITION));
  }
}
