package dev.converge.replica.journal.database;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Overwrites with zeros the bytes of an SQLite file that hold no data: free pages, free space in
 * b-tree pages, and the end of the last page of a long value. It changes no byte that SQLite reads,
 * so a crash at any moment is harmless. Follows <a href="https://sqlite.org/fileformat2.html">the
 * file format</a>, and leaves alone whatever does not conform to it.
 *
 * <p>Valid while the write-ahead log is empty and nobody else can write. Not thread-safe.
 */
final class UnusedBytes {
  // Entries of the pointer map, which gives the role of each page.
  private static final int ROOT = 1;
  private static final int FREE = 2;
  private static final int FIRST_OVERFLOW = 3;
  private static final int LATER_OVERFLOW = 4;
  private static final int BTREE = 5;
  private static final int MAP_ENTRY_BYTES = 5;

  // The first byte of a b-tree page.
  private static final int INDEX_INTERIOR = 2;
  private static final int TABLE_INTERIOR = 5;
  private static final int INDEX_LEAF = 10;
  private static final int TABLE_LEAF = 13;

  /** The offset of the page that SQLite reserves for locks. */
  private static final long LOCK_OFFSET = 1L << 30;

  private final RandomAccessFile file;
  private final ByteBuffer header;
  private final int pageBytes;
  private final int usableBytes;
  private final int pages;

  /** The page of the pointer map that was read last. */
  private int mapNumber;

  private ByteBuffer map = ByteBuffer.allocate(0);

  UnusedBytes(RandomAccessFile file) throws IOException {
    this.file = file;
    this.header = read(0, 100);
    int size = unsignedShort(header, 16);
    this.pageBytes = size == 1 ? 65_536 : size;
    this.usableBytes = pageBytes - Byte.toUnsignedInt(header.get(20));
    this.pages = (int) (file.length() / pageBytes);
  }

  int pages() {
    return pages;
  }

  /** Returns whether the file has the pointer map that {@link #clear} needs. */
  boolean hasPointerMap() {
    return header.getInt(52) != 0;
  }

  /** Clears these pages, except for page 1, which has only the schema. */
  void clear(BitSet numbers) throws IOException {
    BitSet leaves = new BitSet();
    Map<Integer, Integer> trunks = freeList(leaves);
    for (int number = numbers.nextSetBit(2); number >= 0; number = numbers.nextSetBit(number + 1)) {
      int role = role(number);
      if (role == ROOT || role == BTREE) {
        clearTreePage(number);
      } else if (role == FREE && (leaves.get(number) || trunks.containsKey(number))) {
        zero(number, page(number), trunks.getOrDefault(number, 0), usableBytes);
      }
    }
  }

  /** Collects the free list's leaf pages, and returns the bytes in use of each trunk page. */
  private Map<Integer, Integer> freeList(BitSet leaves) throws IOException {
    Map<Integer, Integer> trunks = new HashMap<>();
    int number = header.getInt(32);
    while (role(number) == FREE && !trunks.containsKey(number)) {
      ByteBuffer trunk = page(number);
      int count = trunk.getInt(4);
      if (count < 0 || count > usableBytes / 4 - 2) {
        break;
      }
      trunks.put(number, 8 + 4 * count);
      for (int i = 0; i < count; i++) {
        int leaf = trunk.getInt(8 + 4 * i);
        if (leaf > 1 && leaf <= pages) {
          leaves.set(leaf);
        }
      }
      number = trunk.getInt(0);
    }
    return trunks;
  }

  /** Returns a page's entry in the pointer map; 0 if it has none. */
  private int role(int number) throws IOException {
    int lockPage = (int) (LOCK_OFFSET / pageBytes) + 1;
    if (number < 2 || number > pages || number == lockPage) {
      return 0;
    }
    int group = usableBytes / MAP_ENTRY_BYTES + 1;
    int owner = (number - 2) / group * group + 2;
    if (owner == lockPage) {
      owner++;
    }
    if (number == owner) {
      return 0;
    }
    if (owner != mapNumber) {
      map = page(owner);
      mapNumber = owner;
    }
    return map.get(MAP_ENTRY_BYTES * (number - owner - 1));
  }

  private void clearTreePage(int number) throws IOException {
    ByteBuffer page = page(number);
    int kind = page.get(0);
    boolean isLeaf = kind == TABLE_LEAF || kind == INDEX_LEAF;
    int pointers = isLeaf ? 8 : 12;
    int cells = unsignedShort(page, 3);
    int content = unsignedShort(page, 5) == 0 ? 65_536 : unsignedShort(page, 5);
    boolean isKnown = isLeaf || kind == TABLE_INTERIOR || kind == INDEX_INTERIOR;
    if (!isKnown || pointers + 2 * cells > content || content > usableBytes) {
      return;
    }
    BitSet starts = new BitSet();
    for (int i = 0; i < cells; i++) {
      starts.set(unsignedShort(page, pointers + 2 * i));
    }
    if (starts.previousSetBit(content - 1) >= 0 || starts.length() > usableBytes - 3) {
      return;
    }
    zero(number, page, pointers + 2 * cells, content);
    int block = unsignedShort(page, 1);
    for (int end = content; block >= end && block + 4 <= usableBytes; ) {
      end = block + unsignedShort(page, block + 2);
      int nextCell = starts.nextSetBit(block);
      if (end < block + 4 || end > (nextCell < 0 ? usableBytes : nextCell)) {
        break;
      }
      zero(number, page, block + 4, end);
      block = unsignedShort(page, block);
    }
    if (kind != TABLE_INTERIOR) {
      for (int cell = starts.nextSetBit(0); cell >= 0; cell = starts.nextSetBit(cell + 1)) {
        clearOverflow(page.position(isLeaf ? cell : cell + 4), kind == TABLE_LEAF);
      }
    }
  }

  /** Clears the end of the last overflow page of the cell at the buffer's position. */
  private void clearOverflow(ByteBuffer cell, boolean hasRowId) throws IOException {
    long payload = varint(cell);
    int mostLocal = hasRowId ? usableBytes - 35 : (usableBytes - 12) * 64 / 255 - 23;
    int leastLocal = (usableBytes - 12) * 32 / 255 - 23;
    int perPage = usableBytes - 4;
    long rest = (payload - leastLocal) % perPage;
    if (payload <= mostLocal || leastLocal + rest <= mostLocal) {
      return; // no overflow pages, or only full ones
    }
    if (hasRowId) {
      long unused = varint(cell);
    }
    if (cell.remaining() < leastLocal + 4) {
      return;
    }
    int number = cell.getInt(cell.position() + leastLocal);
    int expected = FIRST_OVERFLOW;
    for (long full = (payload - leastLocal) / perPage; full > 0; full--) {
      if (role(number) != expected || full > pages) {
        return;
      }
      number = read(offset(number), 4).getInt(0);
      expected = LATER_OVERFLOW;
    }
    if (role(number) == expected) {
      ByteBuffer last = page(number);
      if (last.getInt(0) == 0) {
        zero(number, last, 4 + (int) rest, usableBytes);
      }
    }
  }

  private static long varint(ByteBuffer bytes) {
    long value = 0;
    for (int i = 0; bytes.hasRemaining(); i++) {
      int next = Byte.toUnsignedInt(bytes.get());
      value = i == 8 ? value << 8 | next : value << 7 | (next & 0x7f);
      if (i == 8 || next < 0x80) {
        break;
      }
    }
    return value;
  }

  /** Writes zeros to a range of a page, unless it has only zeros. */
  private void zero(int number, ByteBuffer page, int from, int to) throws IOException {
    for (int i = from; i < to; i++) {
      if (page.get(i) != 0) {
        file.seek(offset(number) + i);
        file.write(new byte[to - i]);
        return;
      }
    }
  }

  private long offset(int number) {
    return (number - 1L) * pageBytes;
  }

  private ByteBuffer page(int number) throws IOException {
    return read(offset(number), pageBytes);
  }

  private ByteBuffer read(long offset, int length) throws IOException {
    byte[] bytes = new byte[length];
    file.seek(offset);
    file.readFully(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private static int unsignedShort(ByteBuffer bytes, int index) {
    return Short.toUnsignedInt(bytes.getShort(index));
  }
}
