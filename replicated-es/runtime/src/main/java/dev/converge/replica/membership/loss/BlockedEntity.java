package dev.converge.replica.membership.loss;

import dev.converge.crdt.clock.Dot;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An entity whose lost events could not all be recovered. It is stored, because the next attempt
 * may come after the request ids of the recovered events are forgotten.
 *
 * @param from the LSN of its first row that is not recovered
 * @param renamed the new dots of its earlier events
 */
record BlockedEntity(String key, long from, String cause, Map<Dot, Dot> renamed) {
  private static final int FORMAT_VERSION = 1;

  static byte[] encode(List<BlockedEntity> all) {
    return VersionedWriter.write(FORMAT_VERSION, out -> out.list(all, BlockedEntity::write));
  }

  static List<BlockedEntity> decode(byte[] bytes) {
    return VersionedReader.read(
        "the entities that are not recovered",
        FORMAT_VERSION,
        bytes,
        in -> in.list(BlockedEntity::read));
  }

  private static void write(VersionedWriter out, BlockedEntity it) {
    out.text(it.key).number(it.from).text(it.cause);
    out.list(
        new TreeMap<>(it.renamed).entrySet(),
        (pair, dots) -> {
          writeDot(pair, dots.getKey());
          writeDot(pair, dots.getValue());
        });
  }

  private static void writeDot(VersionedWriter out, Dot dot) {
    out.replica(dot.replica()).number(dot.sequence());
  }

  private static BlockedEntity read(VersionedReader in) {
    BlockedEntity it = new BlockedEntity(in.text(), in.number(), in.text(), new HashMap<>());
    in.list(pair -> Map.entry(readDot(pair), readDot(pair)))
        .forEach(dots -> it.renamed.put(dots.getKey(), dots.getValue()));
    return it;
  }

  private static Dot readDot(VersionedReader in) {
    return new Dot(in.replica(), in.number());
  }
}
