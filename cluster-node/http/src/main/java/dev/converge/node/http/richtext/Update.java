package dev.converge.node.http.richtext;

import static dev.converge.node.http.richtext.Bytes.require;

import dev.converge.node.http.richtext.Item.Branch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A decoded update of Yjs 13. Its encoding 2 has the fields of encoding 1, but keeps most kinds of
 * them in columns before the rest.
 */
final class Update {
  record Deletion(long client, long clock, long end) {}

  private static final int HAS_ORIGIN = 0x80;
  private static final int HAS_RIGHT_ORIGIN = 0x40;
  private static final int HAS_KEY = 0x20;
  private static final int KIND = 0x1f;
  private static final int COLLECTED = 0;
  private static final int GAP = 10;
  private static final int XML_ELEMENT = 3;
  private static final int XML_HOOK = 5;

  final List<Item> items = new ArrayList<>();
  final List<Deletion> deletions = new ArrayList<>();

  private final Bytes rest;
  private final Budget budget;
  private final boolean hasColumns;
  private final LongSupplier keyNumbers;
  private final LongSupplier clients;
  private final LongSupplier leftClocks;
  private final LongSupplier rightClocks;
  private final LongSupplier infos;
  private final Supplier<String> strings;
  private final LongSupplier rootFlags;
  private final LongSupplier types;
  private final LongSupplier lengths;
  private long keys;

  /** Throws an {@link IllegalArgumentException} if the update is malformed. */
  Update(int encoding, Bytes bytes, Budget budget) {
    require(encoding == 1 || encoding == 2);
    this.rest = bytes;
    this.budget = budget;
    hasColumns = encoding == 2;
    if (hasColumns) {
      rest.unsigned(); // reserved for feature flags
    }
    keyNumbers = hasColumns ? rest.array().differenceRuns() : () -> Long.MAX_VALUE;
    clients = hasColumns ? rest.array().numberRuns() : rest::unsigned;
    leftClocks = hasColumns ? rest.array().differenceRuns() : rest::unsigned;
    rightClocks = hasColumns ? rest.array().differenceRuns() : rest::unsigned;
    infos = hasColumns ? rest.array().octetRuns() : rest::octet;
    strings = hasColumns ? new Strings(rest.array()) : rest::string;
    rootFlags = hasColumns ? rest.array().octetRuns() : rest::unsigned;
    types = hasColumns ? rest.array().numberRuns() : rest::unsigned;
    lengths = hasColumns ? rest.array().numberRuns() : rest::unsigned;
    for (long left = rest.unsigned(); left > 0; left--) {
      readItems(rest.unsigned(), clients.getAsLong(), rest.unsigned());
    }
    for (long left = rest.unsigned(); left > 0; left--) {
      readDeletions(rest.unsigned(), rest.unsigned());
    }
  }

  private void readItems(long count, long client, long start) {
    long clock = start;
    for (long left = count; left > 0; left--) {
      budget.spend(Budget.ITEM);
      int info = (int) infos.getAsLong();
      if (info == GAP) {
        clock += rest.unsigned();
        continue;
      }
      Item item = new Item(client, clock);
      if ((info & KIND) != COLLECTED) {
        readPosition(info, item);
      }
      item.end = clock + readContent(info & KIND, item);
      require(item.end > clock);
      clock = item.end;
      items.add(item);
    }
  }

  private void readPosition(int info, Item item) {
    item.origin = (info & HAS_ORIGIN) == 0 ? null : id(leftClocks);
    item.rightOrigin = (info & HAS_RIGHT_ORIGIN) == 0 ? null : id(rightClocks);
    if (item.origin != null || item.rightOrigin != null) {
      return;
    }
    item.root = rootFlags.getAsLong() == 1 ? strings.get() : null;
    item.parentId = item.root == null ? id(leftClocks) : null;
    if ((info & HAS_KEY) != 0) {
      skipString();
      item.isEntry = true;
    }
  }

  private ItemId id(LongSupplier clocks) {
    return new ItemId(clients.getAsLong(), clocks.getAsLong());
  }

  /** Returns the length of the content. */
  private long readContent(int kind, Item item) {
    switch (kind) {
      case COLLECTED, 1 -> { // 1 is deleted content, which still has its place
        long length = lengths.getAsLong();
        deletions.add(new Deletion(item.client, item.clock, item.clock + length));
        return length;
      }
      case 2 -> { // JSON values
        return skipEach(this::skipString);
      }
      case 3 -> rest.array(); // binary
      case 4 -> {
        item.text = strings.get();
        return item.text.length();
      }
      case 5 -> skipJson(); // an embedded object
      case 6 -> { // formatting
        skipKey();
        skipJson();
      }
      case 7 -> {
        long type = types.getAsLong();
        if (type == XML_ELEMENT || type == XML_HOOK) {
          skipKey();
        }
        item.children = new Branch(type == XML_ELEMENT);
      }
      case 8 -> { // values
        return skipEach(() -> rest.skipValue(0));
      }
      case 9 -> { // a subdocument
        skipString();
        rest.skipValue(0);
      }
      default -> require(false);
    }
    return 1;
  }

  private long skipEach(Runnable skip) {
    long length = lengths.getAsLong();
    for (long left = length; left > 0; left--) {
      budget.spend(1);
      skip.run();
    }
    return length;
  }

  private void skipString() {
    var _ = strings.get();
  }

  private void skipKey() {
    if (keyNumbers.getAsLong() >= keys) {
      skipString();
      keys++;
    }
  }

  private void skipJson() {
    if (hasColumns) {
      rest.skipValue(0);
    } else {
      rest.array();
    }
  }

  private void readDeletions(long client, long count) {
    long end = 0;
    for (long left = count; left > 0; left--) {
      budget.spend(Budget.ITEM);
      long clock = rest.unsigned() + (hasColumns ? end : 0);
      end = clock + rest.unsigned() + (hasColumns ? 1 : 0);
      deletions.add(new Deletion(client, clock, end));
    }
  }

  /** The column of strings: all of them in one, and then their lengths. */
  private static final class Strings implements Supplier<String> {
    private final String all;
    private final LongSupplier lengths;
    private int start;

    Strings(Bytes column) {
      all = column.string();
      lengths = column.numberRuns();
    }

    @Override
    public String get() {
      long length = lengths.getAsLong();
      require(length <= all.length() - start);
      start += (int) length;
      return all.substring(start - (int) length, start);
    }
  }
}
