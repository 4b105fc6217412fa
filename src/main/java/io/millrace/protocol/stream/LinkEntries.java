package io.millrace.protocol.stream;

import io.millrace.model.link.LagCause;
import io.millrace.model.link.LinkComparison;
import io.millrace.model.link.LinkComparison.Finding;
import io.millrace.model.link.LinkComparison.Kind;
import io.millrace.model.link.LinkComparison.Verdict;
import io.millrace.model.link.LinkDescription;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorImage.Gap;
import io.millrace.model.link.MirrorImage.PartitionEnd;
import io.millrace.model.link.MirrorState;
import io.millrace.protocol.stream.message.ComparisonCount;
import io.millrace.protocol.stream.message.ComparisonFinding;
import io.millrace.protocol.stream.message.LinkCompared;
import io.millrace.protocol.stream.message.LinkEntry;
import io.millrace.protocol.stream.message.MirrorEntry;
import io.millrace.protocol.stream.message.MirrorGapEntry;
import io.millrace.protocol.stream.message.MirrorPartitionEntry;

/** The conversion between descriptions of links and their entries in messages. */
public final class LinkEntries {
  private LinkEntries() {}

  public static LinkEntry of(LinkDescription link) {
    LinkStatus status = link.status();
    return new LinkEntry(
        link.name(),
        link.state().name(),
        link.settings(),
        link.overrides(),
        status.syncedMs(),
        status.problem(),
        status.groups(),
        status.notes(),
        status.waitsFor(),
        status.stillWritten(),
        link.mirrors().stream().map(LinkEntries::of).toList());
  }

  private static MirrorEntry of(LinkDescription.Mirror mirror) {
    return new MirrorEntry(
        mirror.topic(),
        mirror.source(),
        mirror.state().name(),
        mirror.reason(),
        mirror.endedMs(),
        mirror.gaps().stream()
            .map(
                gap ->
                    new MirrorGapEntry(
                        gap.partition(), gap.fromOffset(), gap.endOffset(), gap.foundMs()))
            .toList(),
        mirror.partitions().stream().map(LinkEntries::of).toList());
  }

  private static MirrorPartitionEntry of(LinkDescription.Partition partition) {
    PartitionEnd end = partition.end();
    return new MirrorPartitionEntry(
        end.endOffset(),
        end.sourceEndOffset(),
        end.heardMs(),
        partition.behindMs(),
        partition.cause().name(),
        partition.reason());
  }

  public static LinkCompared of(long requestId, LinkComparison made) {
    return new LinkCompared(
        requestId,
        made.id(),
        made.isDone(),
        made.comparedOffsets(),
        made.totalOffsets(),
        made.counts().stream()
            .map(
                each ->
                    new ComparisonCount(each.kind().name(), each.verdict().name(), each.count()))
            .toList(),
        made.findings().stream()
            .map(
                each ->
                    new ComparisonFinding(
                        each.kind().name(),
                        each.verdict().name(),
                        each.name(),
                        each.detail(),
                        each.acceptAs()))
            .toList(),
        made.caveats());
  }

  public static LinkComparison toComparison(LinkCompared reply) {
    return new LinkComparison(
        reply.getId(),
        reply.getDone(),
        reply.getComparedOffsets(),
        reply.getTotalOffsets(),
        reply.getCounts().stream()
            .map(
                each ->
                    new LinkComparison.Count(
                        Kind.valueOf(each.getKind()),
                        Verdict.valueOf(each.getVerdict()),
                        each.getCount()))
            .toList(),
        reply.getFindings().stream()
            .map(
                each ->
                    new Finding(
                        Kind.valueOf(each.getKind()),
                        each.getName(),
                        Verdict.valueOf(each.getVerdict()),
                        each.getDetail(),
                        each.getAcceptAs()))
            .toList(),
        reply.getCaveats());
  }

  public static LinkDescription toLink(LinkEntry entry) {
    return new LinkDescription(
        entry.getName(),
        MirrorState.valueOf(entry.getState()),
        entry.getSettings(),
        entry.getOverrides(),
        new LinkStatus(
            entry.getSyncedMs(),
            entry.getProblem(),
            entry.getGroups(),
            entry.getNotes(),
            entry.getWaitsFor(),
            entry.getStillWritten()),
        entry.getMirrors().stream().map(LinkEntries::toMirror).toList());
  }

  private static LinkDescription.Mirror toMirror(MirrorEntry entry) {
    return new LinkDescription.Mirror(
        entry.getTopic(),
        entry.getSource(),
        MirrorState.valueOf(entry.getState()),
        entry.getReason(),
        entry.getEndedMs(),
        entry.getGaps().stream()
            .map(
                gap ->
                    new Gap(
                        gap.getPartition(),
                        gap.getFromOffset(),
                        gap.getEndOffset(),
                        gap.getFoundMs()))
            .toList(),
        entry.getPartitions().stream().map(LinkEntries::toPartition).toList());
  }

  private static LinkDescription.Partition toPartition(MirrorPartitionEntry entry) {
    return new LinkDescription.Partition(
        new PartitionEnd(entry.getEndOffset(), entry.getSourceEndOffset(), entry.getHeardMs()),
        entry.getBehindMs(),
        LagCause.valueOf(entry.getCause()),
        entry.getReason());
  }
}
