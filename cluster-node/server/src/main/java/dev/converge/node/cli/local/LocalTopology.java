package dev.converge.node.cli.local;

import dev.converge.node.lifecycle.StartupException;

/**
 * What the processes of a local cluster are: nodes, or the workers of regions. They are numbered
 * from 1. Immutable.
 */
public sealed interface LocalTopology permits LocalNodes, LocalRegions {
  /** Returns the word for one process in messages. */
  String noun();

  /** Returns the name of process {@code n}. */
  String name(int n);

  /** Returns the name under which process {@code n} replicates, which its certificate must have. */
  String replicaName(int n);

  /** Returns how many ports each process takes from the range at {@code --remote-port}. */
  int remotePortsEach();

  /** Returns whether a cluster of this kind, of any size, creates a directory with this name. */
  boolean ownsFolder(String name);

  /** Returns settings in HOCON that the user's file can override. */
  String defaultsText();

  /** Returns the storage and peers of process {@code n} in HOCON. */
  String configText(LocalLayout layout, int n);

  /**
   * Creates the schemas in the user's database, if there is one.
   *
   * @param fresh whether to drop those of this or an earlier, larger cluster first
   */
  void prepare(int processes, boolean fresh) throws StartupException;
}
