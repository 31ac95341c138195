package dev.converge.replica.membership.codec;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.EpochHistory;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.journal.ReplicaLog.ExportPage;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Map;

/** The messages between a joining replica and the members that admit it. */
public final class JoinCodec {
  public static final String JOIN = "join";
  public static final String EXPORT = "export";
  public static final String FORMER = "former";
  private static final int FORMAT_VERSION = 1;

  private JoinCodec() {}

  /**
   * A join request.
   *
   * @param former the changes that the sender's former incarnations knew to be decided; possibly no
   *     other node knows them
   * @param addresses the addresses at which the sender is reached
   */
  public record Request(EpochHistory former, Map<String, String> addresses) {
    public byte[] encode() {
      return VersionedWriter.write(
          MembershipCodec.WITH_HISTORY,
          out -> {
            HistoryCodec.write(out, former);
            out.list(addresses.entrySet(), (o, e) -> o.text(e.getKey()).text(e.getValue()));
          });
    }

    public static Request decode(byte[] bytes) {
      boolean isPlain = !VersionedReader.hasVersion(bytes, MembershipCodec.WITH_HISTORY);
      return VersionedReader.read(
          "a join request",
          isPlain ? FORMAT_VERSION : MembershipCodec.WITH_HISTORY,
          bytes,
          in -> new Request(HistoryCodec.read(in, isPlain), NodeDescription.addresses(in)));
    }
  }

  /** The reply to a join request. */
  public sealed interface Response {
    /**
     * The join is not decided yet.
     *
     * @param held the responder's log positions
     * @param base the rows that it needs before it can decide anything
     */
    record Wait(String reason, VersionVector held, VersionVector base) implements Response {}

    /** The joiner is admitted, and can copy the responder's data. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Admitted(JoinRecord record, byte[] membership) implements Response {}

    /** This incarnation can never be admitted; the node needs a new one. */
    record TooLate() implements Response {}

    static byte[] encode(Response response) {
      return VersionedWriter.write(
          FORMAT_VERSION,
          out -> {
            if (response instanceof Wait a) {
              out.number(1).text(a.reason()).vector(a.held()).vector(a.base());
            } else if (response instanceof Admitted a) {
              MembershipCodec.writeJoin(out.number(2), a.record());
              out.bytes(a.membership());
            } else {
              out.number(3);
            }
          });
    }

    static Response decode(byte[] bytes) {
      return VersionedReader.read(
          "a join response",
          FORMAT_VERSION,
          bytes,
          in -> {
            int kind = Math.toIntExact(in.number());
            return switch (kind) {
              case 1 -> new Wait(in.text(), in.vector(), in.vector());
              case 2 -> new Admitted(MembershipCodec.readJoin(in), in.bytes());
              case 3 -> new TooLate();
              default -> throw new WireException("unknown response kind " + kind, null);
            };
          });
    }
  }

  public static byte[] cursor(byte[] cursor) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.bytes(cursor));
  }

  public static byte[] readCursor(byte[] bytes) {
    return VersionedReader.read("a page request", FORMAT_VERSION, bytes, VersionedReader::bytes);
  }

  public static byte[] page(ExportPage page) {
    return VersionedWriter.write(
        FORMAT_VERSION, out -> out.bytes(page.body()).bytes(page.cursor()).vector(page.held()));
  }

  public static ExportPage readPage(byte[] bytes) {
    return VersionedReader.read(
        "a snapshot page",
        FORMAT_VERSION,
        bytes,
        in -> new ExportPage(in.bytes(), in.bytes(), in.vector()));
  }

  /** Encodes rows of a former incarnation's database, without their positions. */
  public static byte[] rows(List<LogRow> rows) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.list(rows, JoinCodec::writeRow));
  }

  public static List<LogRow> readRows(byte[] bytes) {
    return VersionedReader.read("rows", FORMAT_VERSION, bytes, in -> in.list(JoinCodec::readRow));
  }

  private static void writeRow(VersionedWriter out, LogRow row) {
    out.replica(row.origin()).number(row.lsn()).vector(row.after());
    switch (row.entry()) {
      case LogEntry.Event event -> out.number(1).text(event.key()).bytes(event.encoded());
      case LogEntry.Join join -> out.number(2).bytes(join.encoded());
      case LogEntry.Floor floor -> out.number(3).vector(floor.seen());
    }
  }

  private static LogRow readRow(VersionedReader in) {
    var origin = in.replica();
    long lsn = in.number();
    VersionVector after = in.vector();
    int kind = Math.toIntExact(in.number());
    LogEntry entry =
        switch (kind) {
          case 1 -> new LogEntry.Event(in.text(), in.bytes());
          case 2 -> new LogEntry.Join(in.bytes());
          case 3 -> new LogEntry.Floor(in.vector());
          default -> throw new WireException("unknown row kind " + kind, null);
        };
    return new LogRow(origin, lsn, after, entry, 0);
  }
}
