package dev.converge.node.recording;

import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.engine.event.Attribution;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.pekko.RunOptions;

/** Parses a device's command, which a gateway and a replay must do identically. */
public final class DeviceCommands {
  private DeviceCommands() {}

  /**
   * Returns the command of a write, with the time at which it was made if that is known.
   *
   * @throws dev.converge.node.json.BadInputException if it is none of the type's
   */
  public static <C> C parse(HostedType<C, ?, ?> type, WriteItem item) {
    C given = type.parseCommand(Fields.of("the command", item.command()));
    return item.how() == WriteItem.Corrected.UNKNOWN ? given : type.madeAt(given, item.at());
  }

  /** Returns the options of a write, with the time at which it was made if that is known. */
  public static RunOptions timed(RunOptions options, WriteItem item) {
    return item.how() == WriteItem.Corrected.UNKNOWN
        ? options
        : options.attributed(new Attribution(item.at(), null));
  }
}
