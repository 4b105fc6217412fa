package io.millrace.server;

import io.millrace.bus.report.SegmentReport;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.PartitionDirectory;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.model.PartitionId;
import io.millrace.verticle.NodeReportVerticle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * The answers of this node to {@link SegmentReport}, which a worker takes from the files' names.
 */
record NodeSegments(Vertx vertx, DataDirectory directory) {
  Map<String, NodeReportVerticle.Source> byName() {
    return Map.of(SegmentReport.NAME, this::segments, SegmentReport.APPENDS, this::appends);
  }

  private Future<JsonObject> segments(String about) {
    return vertx.executeBlocking(
        () -> answer(SegmentReport.of(new JsonObject(about))).toJson(), false);
  }

  /** The answer to {@link SegmentReport#APPENDS}, from the files' times as retention takes it. */
  private Future<JsonObject> appends(String about) {
    return vertx.executeBlocking(
        () -> appendedSince(SegmentReport.of(new JsonObject(about))).toJson(), false);
  }

  private SegmentReport appendedSince(SegmentReport question) throws IOException {
    Map<PartitionId, Long> bases = new HashMap<>();
    for (Map.Entry<PartitionId, Long> asked : question.offsets().entrySet()) {
      PartitionDirectory partition = directory.partition(asked.getKey()).orElse(null);
      if (partition != null) {
        long first = Long.MAX_VALUE;
        for (String name : directory.disk().list(partition.path())) {
          long base = SegmentFiles.offsetIn(name, SegmentFiles.LOG_SUFFIX).orElse(first);
          if (base < first
              && directory.disk().lastModifiedMs(partition.path().resolve(name))
                  >= asked.getValue()) {
            first = base;
          }
        }
        bases.put(asked.getKey(), first);
      }
    }
    return new SegmentReport(bases);
  }

  private SegmentReport answer(SegmentReport question) throws IOException {
    Map<PartitionId, Long> bases = new HashMap<>();
    for (Map.Entry<PartitionId, Long> asked : question.offsets().entrySet()) {
      PartitionDirectory partition = directory.partition(asked.getKey()).orElse(null);
      if (partition != null) {
        directory.disk().list(partition.path()).stream()
            .flatMapToLong(name -> SegmentFiles.offsetIn(name, SegmentFiles.LOG_SUFFIX).stream())
            .filter(base -> base <= asked.getValue())
            .max()
            .ifPresent(base -> bases.put(asked.getKey(), base));
      }
    }
    return new SegmentReport(bases);
  }
}
