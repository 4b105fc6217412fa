package io.millrace.metadata.raft;

import io.millrace.metadata.EntryLimit;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.codec.MetadataRecordCodec;
import io.millrace.metadata.file.ProposalBytes;
import io.millrace.model.config.RaftSettings;
import io.millrace.model.config.SettingValues;
import java.nio.file.Path;

/**
 * The configuration of a member of the metadata log.
 *
 * @param directory the member's own directory, created if it is missing
 * @param self the member's id
 * @param initialMembers the members with which the log was created: one founder or several nodes;
 *     must always be the same on every member. Other members wait until they are added
 * @param settings the broker's
 * @param history what the node knows of its earlier runs
 */
public record RaftConfig(
    Path directory,
    MemberId self,
    LogMembers initialMembers,
    SettingValues settings,
    MemberHistory history) {
  /** The largest message between members, which links between nodes must support. */
  public static final int MAX_MESSAGE_BYTES = 1024 * 1024;

  /** The largest proposal, so that it fits into a message. */
  static final int MAX_PROPOSAL_BYTES = RaftSettings.MAX_ENTRY_BYTES;

  /** The configuration of a member whose journal is beyond doubt. */
  public RaftConfig(
      Path directory, MemberId self, LogMembers initialMembers, SettingValues settings) {
    this(directory, self, initialMembers, settings, MemberHistory.NONE);
  }

  EntryLimit entryLimit() {
    return new ProposalBytes(new MetadataRecordCodec())
        .limit(settings.get(RaftSettings.BATCH_BYTES));
  }

  /** Whether this member is one of the initial members. */
  public boolean isFounder() {
    return initialMembers.voters().contains(self);
  }
}
