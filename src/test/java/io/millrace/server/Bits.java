package io.millrace.server;

import java.util.BitSet;

/** Operations on sets of records' numbers, which leave their arguments as they are. */
final class Bits {
  private Bits() {}

  static BitSet without(BitSet all, BitSet... others) {
    BitSet rest = (BitSet) all.clone();
    for (BitSet other : others) {
      rest.andNot(other);
    }
    return rest;
  }

  static BitSet only(BitSet all, BitSet wanted) {
    return without(all, without(all, wanted));
  }
}
