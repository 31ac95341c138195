package dev.converge.node.backup;

import dev.converge.node.store.internal.StoreDatabase;
import dev.converge.node.store.internal.StoreRow;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.replica.journal.JournalException;
import java.sql.SQLException;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The databases that receive a backup's store, each an equal range of its buckets. A backup has the
 * buckets in order, so one database is open at a time. Not thread-safe.
 */
public final class RestoredStore implements AutoCloseable {
  /** Opens the database of a share. */
  public interface Opener {
    /** Returns null if the node keeps no store. */
    @Nullable StoreDatabase open(int share);
  }

  private final int shares;
  private final Opener opener;
  private int current = -1;
  private int written;
  private @Nullable StoreDatabase open;

  /** Creates the destination, and opens nothing yet. */
  public RestoredStore(int shares, Opener opener) {
    this.shares = shares;
    this.opener = opener;
  }

  private interface Change {
    void apply(StoreDatabase database) throws SQLException;
  }

  void clear() {
    for (int share = 0; share < shares; share++) {
      change(share, StoreDatabase::clear);
    }
  }

  void add(List<StoreRow> rows) {
    rows.stream()
        .collect(Collectors.groupingBy(this::shareOf, TreeMap::new, Collectors.toList()))
        .forEach((share, own) -> change(share, database -> database.add(own)));
  }

  private int shareOf(StoreRow row) {
    int share = row.bucket() * shares / Buckets.COUNT;
    // Rows are numbered from 1 after each opening, which is only right within a new bucket.
    if (share < written || share >= shares) {
      throw new IllegalArgumentException("bucket " + row.bucket() + " is out of order");
    }
    written = share;
    return share;
  }

  private void change(int share, Change change) {
    if (share != current) {
      close();
      open = opener.open(share);
      current = share;
    }
    try {
      if (open != null) {
        change.apply(open);
      }
    } catch (SQLException e) {
      throw new JournalException("store database error: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    if (open != null) {
      open.close();
    }
    open = null;
    current = -1;
  }
}
