package dev.converge.pekko.entity.command;

/** Thrown for a write that can be run again once the cluster has switched to a format version. */
public final class FormatNeededException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int version;

  FormatNeededException(int version) {
    super("the write needs cluster format version " + version, null, false, false);
    this.version = version;
  }

  public int version() {
    return version;
  }
}
