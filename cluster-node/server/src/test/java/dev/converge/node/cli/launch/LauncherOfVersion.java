package dev.converge.node.cli.launch;

import java.io.IOException;
import java.util.Arrays;

/** The {@link Launcher} on the Java version that the first argument names. */
public final class LauncherOfVersion {
  private LauncherOfVersion() {}

  public static void main(String[] args) throws IOException {
    Launcher.run(Integer.parseInt(args[0]), Arrays.copyOfRange(args, 1, args.length));
  }
}
