package io.millrace.server;

import java.util.EnumSet;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The things that an {@link Operator} does, or that happen to one. Each seed favours one of them,
 * so that consecutive seeds cover all, and a search for a mistake can begin where it shows.
 */
enum OperatorAction {
  MOVE_THERE_AND_BACK,
  MOVE_AND_CANCEL,
  MOVE_WHILE_DOWN,
  ALTER_REPLICATION_FACTOR,
  DRAIN,
  CANCEL_DRAINS,
  ADD_NODE,
  RECREATE_TOPIC,
  RESTART_ONE_BY_ONE,
  RESTART_ALL,
  MISCONFIGURE,
  FILL_DISK,
  REPLACE_DISK,
  RESTORE_BACKUP,
  LOSE_MACHINE,
  LOSE_MAJORITY,
  LOSE_FOLDER,
  LOSE_SEGMENT,
  LOSE_CHECKPOINTS,
  ROT,
  CUT_METADATA,
  LOSE_METADATA,
  DELETE_RECORDS,
  SHORTEN_RETENTION,
  CHANGE_SETTINGS,
  TIER_ON,
  TIER_OFF,
  WRONG_STORE,
  UNDO,
  RECOVER_BEHIND_STORE,
  ROT_AND_LOWER_FACTOR,
  RESTORE_UNNOTICED,
  LOSE_JOURNAL;

  static OperatorAction favouredBy(long seed) {
    return values()[Math.floorMod(seed, values().length)];
  }

  /** The actions that any course may draw. The later ones are long, and happen only if favoured. */
  static List<OperatorAction> common() {
    return List.copyOf(EnumSet.range(MOVE_THERE_AND_BACK, TIER_ON));
  }

  /** The number of actions in a course that favours this one. */
  int courseLength() {
    return common().contains(this) ? 6 : 3;
  }

  /** The seeds that favour this action, in their order. */
  LongStream seeds() {
    return LongStream.iterate(ordinal(), seed -> seed + values().length);
  }

  /** The numbers of nodes to begin with, of which a world draws one. */
  List<Integer> sizes() {
    if (this == RESTORE_UNNOTICED) {
      return List.of(2, 3);
    } else if (this == TIER_OFF || this == ROT_AND_LOWER_FACTOR) {
      return List.of(3);
    }
    return this == CUT_METADATA || this == LOSE_METADATA || this == LOSE_JOURNAL
        ? List.of(1, 1, 1, 2, 3, 3, 4)
        : List.of(1, 2, 3, 3, 3, 4, 4, 5);
  }
}
