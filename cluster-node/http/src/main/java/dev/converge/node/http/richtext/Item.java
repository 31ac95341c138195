package dev.converge.node.http.richtext;

import org.jspecify.annotations.Nullable;

/** Consecutive characters or values of one client, as a link in the list of their parent. */
final class Item {
  /** The children of a root or of a nested type. */
  static final class Branch {
    final boolean isBlock;
    @Nullable Item first;

    Branch(boolean isBlock) {
      this.isBlock = isBlock;
    }
  }

  final long client;
  long clock;
  long end;

  /** The neighbours at the time of the insertion. */
  @Nullable ItemId origin;

  @Nullable ItemId rightOrigin;

  /** Without neighbours, an item names a root or the item of its parent. */
  @Nullable String root;

  @Nullable ItemId parentId;

  /** Whether it is the first value of an attribute or of a map's key. */
  boolean isEntry;

  /**
   * Empty unless the item has characters. Its parts share it, so it begins at {@code textClock}.
   */
  String text = "";

  long textClock;
  @Nullable Branch children;

  /** Null for what is in no list: attributes, map entries, and the content of collected types. */
  @Nullable Branch parent;

  @Nullable Item right;

  Item(long client, long clock) {
    this.client = client;
    this.clock = clock;
    this.textClock = clock;
  }

  /** Returns the part from a clock on, as if it had been inserted after the rest. */
  Item from(long start) {
    Item part = new Item(client, start);
    part.end = end;
    part.origin = new ItemId(client, start - 1);
    part.rightOrigin = rightOrigin;
    part.text = text;
    part.textClock = textClock;
    part.parent = parent;
    part.right = right;
    return part;
  }
}
