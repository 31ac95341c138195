package dev.converge.node.cli.transfer;

import dev.converge.node.cli.transfer.RowSource.Row;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * A command to send, or an invalid row to report. Both pass through the batches, so that one count
 * records the progress of both.
 *
 * @param number the position among all steps; empty rows and titles do not change it
 * @param body the command as JSON with sorted fields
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
    @Nullable String problem) {
  /** The bytes of a request's field names and of the key, for each command. */
  private static final int ENVELOPE = 64;

  /** Receives steps. */
  interface StepConsumer {
    void accept(Step step) throws IOException;
  }

  /** Passes on the steps of all rows, and returns the number of rows. */
  static long readAll(RowSource source, TargetType type, StepConsumer consumer) throws IOException {
    Expansion expansion = new Expansion(source, type, consumer);
    source.read(expansion);
    return expansion.rows;
  }

  private static final class Expansion implements RowSource.OriginConsumer {
    private final RowSource source;
    private final TargetType type;
    private final StepConsumer consumer;
    private long rows;
    private long steps;

    Expansion(RowSource source, TargetType type, StepConsumer consumer) {
      this.source = source;
      this.type = type;
      this.consumer = consumer;
    }

    @Override
    public void accept(Origin origin) throws IOException {
      rows++;
      int retained = origin.weight();
      String id;
      Iterator<RowCommand> commands;
      try {
        Row row = source.parse(origin);
        id = row.id();
        commands = type.commands(row).iterator();
      } catch (InvalidRowException e) {
        consumer.accept(new Step(steps++, origin, "", "", "invalid", 0, retained, e.reason()));
        return;
      }
      while (commands.hasNext()) {
        RowCommand command = commands.next();
        String group =
            switch (command.order()) {
              case STRICT -> "";
              case FREE_WITHIN_ROW -> "row " + rows;
              case FREE -> "free";
            };
        byte[] json = ExactJson.sorted(command.body());
        String body = new String(json, StandardCharsets.UTF_8);
        int bytes = ENVELOPE + 3 * id.length() + json.length;
        consumer.accept(new Step(steps++, origin, id, body, group, bytes, bytes + retained, null));
        retained = 0;
      }
    }
  }
}
