package dev.converge.edge.protocol.internal;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.WriteName;
import java.util.List;

/**
 * A command that was given on a device.
 *
 * @param name its name in the device; it counts once by that, whichever gateways take it
 * @param type the entity type
 * @param id the entity
 * @param command a JSON object, as {@code POST /v1/entities/{type}/{id}} takes it
 * @param seen the token of the confirmed state that it was made from; empty: of none
 * @param own the device's earlier writes to the entity that it was made on top of and that {@code
 *     seen} does not cover. Whatever an earlier item of the same frame has here counts for each
 *     that names it: see {@link Frame.Write#own}
 * @param at when it was made, in milliseconds since 1970, corrected by what the device knows of the
 *     cluster's time
 * @param how how far {@code at} can be relied on
 * @param schema the version of the type that the device knows
 * @param tried the latest {@link Frame.Write#until} under which it was sent and got no verdict; 0
 *     if there is none. Another gateway may have taken it until then
 * @param sum the {@link Checksum} of type, id and command
 */
public record WriteItem(
    WriteName name,
    String type,
    String id,
    JsonNode command,
    String seen,
    List<WriteName> own,
    long at,
    Corrected how,
    int schema,
    long tried,
    String sum) {
  /** The method by which a device's time was corrected. */
  public enum Corrected {
    /** Exact correction by the monotonic clock, since the device's contact with the cluster. */
    STEADY,
    /** Correction by the current clock offset; no clock adjustment was observed meanwhile. */
    OFFSET,
    /** No correction. */
    UNKNOWN
  }

  public WriteItem {
    own = List.copyOf(own);
  }

  /** Returns this write with another form of its command; the checksum stays. */
  public WriteItem withCommand(JsonNode other) {
    return new WriteItem(name, type, id, other, seen, own, at, how, schema, tried, sum);
  }

  /** Returns this write with another value of {@link #tried}. */
  public WriteItem withTried(long until) {
    return new WriteItem(name, type, id, command, seen, own, at, how, schema, until, sum);
  }

  /** Returns this write without its checksum: see {@link Capabilities#CRC}. */
  public WriteItem withoutSum() {
    return new WriteItem(name, type, id, command, seen, own, at, how, schema, tried, "");
  }
}
