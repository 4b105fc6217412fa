package io.millrace.model.share;

import io.millrace.model.group.ShareProgress;
import java.util.List;

/**
 * The stored state of a queue in one partition, as a backup has it.
 *
 * @param pages in ascending order; later ones may be newer than the progress
 */
public record ShareSnapshot(ShareProgress progress, List<SharePage> pages) {}
