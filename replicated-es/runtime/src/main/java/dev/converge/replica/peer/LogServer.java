package dev.converge.replica.peer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.replication.MembershipSide;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.PeerMessage;
import dev.converge.replica.wire.PeerMessage.Rows;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves requests for rows of any log, from memory or from the database. It handles one request of
 * each peer at a time, and responds with at most one page. Single-threaded.
 */
final class LogServer {
  private final ReplicaLog log;
  private final MembershipSide membership;
  private final RecentRows recent;
  private final LinkEffects effects;
  private final LinkSettings.Limits limits;
  private final LongSupplier millis;

  LogServer(
      ReplicaLog log,
      MembershipSide membership,
      RecentRows recent,
      LinkEffects effects,
      LinkSettings.Limits limits,
      LongSupplier millis) {
    this.millis = millis;
    this.log = log;
    this.membership = membership;
    this.recent = recent;
    this.effects = effects;
    this.limits = limits;
  }

  /** Serves a fetch, or drops it if another is being served; the peer will retry. */
  void serve(Peer peer, PeerMessage.Fetch fetch, boolean withOwnRows) {
    if (!peer.serves) {
      peer.serves = true;
      next(peer, fetch.wanted().entrySet().iterator(), limits.pageBytes(), withOwnRows);
    }
  }

  private void next(
      Peer peer,
      Iterator<Map.Entry<ReplicaId, PeerMessage.Range>> rest,
      long maxBytes,
      boolean withOwnRows) {
    long left = maxBytes;
    while (rest.hasNext() && left > 0) {
      Map.Entry<ReplicaId, PeerMessage.Range> wanted = rest.next();
      ReplicaId origin = wanted.getKey();
      long after = wanted.getValue().after();
      boolean isPushed = origin.equals(log.self()) && peer.getsPushes(membership);
      long last =
          isPushed
              ? peer.sender.lacks(after, millis.getAsLong(), effects.load(peer.name))
              : Long.MAX_VALUE;
      long upTo = Math.min(Math.min(wanted.getValue().upTo(), log.held().get(origin)), last);
      // Rows of a forked log would continue the peer's version of it, and damage its entities.
      if (upTo <= after || (!withOwnRows && origin.equals(log.self()))) {
        continue;
      }
      List<LogRow> rows = recent.from(origin, after + 1, upTo, limits.pageRows(), left);
      if (rows.isEmpty()) {
        int maxRows = (int) Math.min(limits.pageRows(), upTo - after);
        long bytes = left;
        effects.read(
            origin,
            after,
            maxRows,
            bytes,
            page -> {
              List<LogRow> read = page == null ? List.of() : within(page, upTo);
              if (page != null && (read.isEmpty() || read.get(0).lsn() != after + 1)) {
                compacted(peer, origin, after);
                read = List.of();
              }
              send(peer, read);
              next(peer, rest, bytes - RowSize.of(read), withOwnRows);
            });
        return;
      }
      send(peer, rows);
      left -= RowSize.of(rows);
    }
    peer.serves = false;
    if (peer.peering.isUp() && !peer.isRemoved) {
      effects.send(peer.name, new Rows(List.of(), true));
    }
  }

  private static List<LogRow> within(List<LogRow> page, long upTo) {
    return page.stream().filter(row -> row.lsn() <= upTo).toList();
  }

  private void send(Peer peer, List<LogRow> rows) {
    if (!peer.peering.isUp() || peer.isRemoved) {
      return;
    }
    List<LogRow> chunk = new ArrayList<>();
    long bytes = 0;
    for (LogRow row : rows) {
      long size = RowSize.of(row);
      if (!chunk.isEmpty() && bytes + size > limits.chunkBytes()) {
        effects.send(peer.name, new Rows(chunk, false));
        chunk = new ArrayList<>();
        bytes = 0;
      }
      chunk.add(row);
      bytes += size;
    }
    if (!chunk.isEmpty()) {
      peer.rowsSent += rows.size();
      effects.send(peer.name, new Rows(chunk, false));
    }
  }

  /**
   * Reports that a member lacks compacted rows. A peer that is joining, or was retired and will
   * rejoin, gets a copy of the data instead. A member keeps fetching what it lacks, so no fault is
   * missed while its membership is in doubt.
   */
  void compacted(Peer peer, ReplicaId origin, long after) {
    ReplicaId replica = peer.peering.replica();
    boolean isMember =
        replica != null && peer.peering.hasJoined() && membership.mayStore(replica, Long.MAX_VALUE);
    if (!isMember || peer.peering.held().get(origin) > after) {
      return;
    }
    effects.report(
        new LinkReport(
            LinkReport.Kind.COMPACTED,
            peer.name,
            origin,
            after + 1,
            peer.name
                + " needs row "
                + (after + 1)
                + " of "
                + origin
                + ", which this node has compacted; it must rejoin, or get the row from"
                + " another peer"));
  }

  /**
   * Reads one row, from memory or from the database.
   *
   * @param then gets whether it could be read, and the row; null if it is not there any more
   */
  void row(ReplicaId origin, long lsn, BiConsumer<Boolean, @Nullable LogRow> then) {
    LogRow known = recent.get(origin, lsn);
    if (known != null) {
      then.accept(true, known);
      return;
    }
    effects.read(
        origin,
        lsn - 1,
        1,
        1,
        page -> {
          boolean found = page != null && !page.isEmpty() && page.get(0).lsn() == lsn;
          then.accept(page != null, found ? page.get(0) : null);
        });
  }
}
