package io.millrace.damage;

import java.util.Arrays;
import java.util.Random;

/** The things that a disk or an operator does to a file or a folder. */
enum Damage {
  REMOVED,
  /** A segment's {@code .log} is removed with all files of the same offset. */
  REMOVED_WITH_INDEXES,
  EMPTIED,
  CUT,
  /** From some byte on, or as a whole. */
  ZEROED,
  BIT_FLIPPED,
  OLDER_COPY;

  /** Whether the file is there afterwards and is wrong in itself, so that a node can name it. */
  boolean leavesWrongBytes() {
    return this == ZEROED || this == BIT_FLIPPED;
  }

  /** The damaged directory; equal to the whole one if this cannot happen to the target. */
  DirectoryCopy apply(DirectoryCopy whole, String target, DirectoryCopy older, Random random) {
    boolean isFolder = target.equals(FileKind.folderOf(target));
    return switch (this) {
      case REMOVED -> whole.without(name -> name.startsWith(target));
      case REMOVED_WITH_INDEXES ->
          target.endsWith(".log") && !target.startsWith("metadata/")
              ? whole.without(name -> name.startsWith(target.replaceAll("log$", "")))
              : whole;
      case OLDER_COPY ->
          target.isEmpty() || older.entries().containsKey(target)
              ? whole.taking(target, older)
              : whole;
      case EMPTIED ->
          isFolder
              ? whole.without(name -> name.startsWith(target) && !name.equals(target))
              : whole.with(target, new byte[0]);
      case CUT, ZEROED, BIT_FLIPPED ->
          isFolder
              ? whole
              : whole.with(target, change(whole.entries().get(target).array(), random));
    };
  }

  private byte[] change(byte[] whole, Random random) {
    if (whole.length < 2) {
      return whole;
    }
    int at = 1 + random.nextInt(whole.length - 1);
    byte[] bytes = Arrays.copyOf(whole, this == CUT ? at : whole.length);
    if (this == ZEROED) {
      Arrays.fill(bytes, random.nextInt(4) == 0 ? 0 : at, bytes.length, (byte) 0);
    } else if (this == BIT_FLIPPED) {
      bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
    }
    return bytes;
  }
}
