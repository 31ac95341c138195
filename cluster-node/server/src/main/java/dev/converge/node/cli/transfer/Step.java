package dev.converge.node.cli.transfer;

import dev.converge.node.cli.transfer.RowSource.Row;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A command to send, a state to restore, or an invalid row to report. All pass through the batches,
 * so that one count records their progress.
 *
 * @param number the position among all steps; empty rows and titles do not change it
 * @param body the command or state as JSON with sorted fields
 * @param group steps to one entity may share a batch only if they have the same, non-empty group
 * @param bytes the approximate size in a request
 * @param weight the approximate size on the heap
 * @param problem why the row is invalid, or null
 */
record Step(
    long number,
    Origin origin,
    String id,
    String body,
    String group,
    int bytes,
    int weight,
    boolean isState,
    @Nullable String problem) {
  /** The bytes of a request's field names and of the key, for each command. */
  private static final int ENVELOPE = 64;

  /** Receives steps. */
  interface StepConsumer {
    void accept(Step step) throws IOException;
  }

  /** Passes on one step for each row. */
  static void readAll(RowSource source, TargetType type, StepConsumer consumer) throws IOException {
    AtomicLong rows = new AtomicLong();
    source.read(origin -> consumer.accept(ofRow(rows.getAndIncrement(), origin, source, type)));
  }

  private static Step ofRow(long number, Origin origin, RowSource source, TargetType type) {
    try {
      Row row = source.parse(origin);
      return of(number, origin, row.id(), type.command(row), origin.weight());
    } catch (InvalidRowException e) {
      return new Step(number, origin, "", "", "invalid", 0, origin.weight(), false, e.reason());
    }
  }

  /** Returns the step of a command that keeps {@code retained} further bytes on the heap. */
  static Step of(long number, Origin origin, String id, RowCommand command, int retained) {
    String group =
        switch (command.order()) {
          case STRICT, STATE -> "";
          case FREE -> "free";
        };
    byte[] json = ExactJson.sorted(command.body());
    String body = new String(json, StandardCharsets.UTF_8);
    int bytes = ENVELOPE + 3 * id.length() + json.length;
    boolean isState = command.order() == RowCommand.Order.STATE;
    return new Step(number, origin, id, body, group, bytes, bytes + retained, isState, null);
  }
}
