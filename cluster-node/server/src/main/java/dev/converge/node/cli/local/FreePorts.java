package dev.converge.node.cli.local;

import dev.converge.node.lifecycle.internal.PortBlocks;
import java.util.Random;

/** The command line's access to {@link PortBlocks}. Thread-safe. */
public final class FreePorts {
  private FreePorts() {}

  /** See {@link PortBlocks#row}. */
  public static int row(int length, Random random) {
    return PortBlocks.row(length, random);
  }

  static boolean isFree(int port) {
    return PortBlocks.isFree(port);
  }
}
