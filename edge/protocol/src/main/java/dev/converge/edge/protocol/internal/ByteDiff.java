package dev.converge.edge.protocol.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/**
 * Patches of codec bytes: {@code [offset, length]} copies from the base, a string is new bytes in
 * base64. Matches are found by blocks, as rsync finds them. O(size).
 */
final class ByteDiff {
  private static final int BLOCK = 16;

  private ByteDiff() {}

  /** Returns the steps for a part of the base that starts at {@code offset}. */
  static ArrayNode between(byte[] before, int offset, byte[] after) {
    Map<ByteBuffer, Integer> blocks = new HashMap<>();
    for (int at = 0; at + BLOCK <= before.length; at += BLOCK) {
      blocks.putIfAbsent(ByteBuffer.wrap(before, at, BLOCK), at);
    }
    ArrayNode steps = JsonNodeFactory.instance.arrayNode();
    int done = 0;
    for (int at = 0; at + BLOCK <= after.length; at = Math.max(at + 1, done)) {
      Integer found = blocks.get(ByteBuffer.wrap(after, at, BLOCK));
      if (found != null) {
        int shift = found - at;
        int start = at;
        while (start > done && start + shift > 0 && after[start - 1] == before[start + shift - 1]) {
          start--;
        }
        insert(steps, after, done, start);
        done = at + BLOCK;
        while (done < after.length
            && done + shift < before.length
            && after[done] == before[done + shift]) {
          done++;
        }
        steps.addArray().add(offset + start + shift).add(done - start);
      }
    }
    insert(steps, after, done, after.length);
    return steps;
  }

  private static void insert(ArrayNode steps, byte[] bytes, int from, int to) {
    if (from < to) {
      steps.add(Base64.getEncoder().encodeToString(Arrays.copyOfRange(bytes, from, to)));
    }
  }

  static byte[] apply(byte[] before, JsonNode steps) {
    ByteArrayOutputStream after = new ByteArrayOutputStream();
    for (JsonNode step : steps) {
      if (step.isTextual()) {
        byte[] added = StatePatch.bytes(step);
        after.write(added, 0, added.length);
      } else {
        int offset = StatePatch.index(step.path(0), before.length);
        after.write(before, offset, StatePatch.index(step.path(1), before.length - offset));
      }
    }
    return after.toByteArray();
  }
}
