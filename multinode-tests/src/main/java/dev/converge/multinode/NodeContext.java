package dev.converge.multinode;

import java.nio.file.Path;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;

/** A node, to code that runs in its JVM. Thread-safe. */
public interface NodeContext {
  /** Returns the node's name. */
  String name();

  /** Returns the names of all nodes, whether they run or not. */
  Set<String> names();

  /** Returns how often this node has been started; 1 before its first restart. */
  int life();

  /** Returns a folder of its own, which outlives the process. */
  Path dataFolder();

  /**
   * Returns the node's wall clock: the system's, off by what {@link MultiNode#setClock} says.
   *
   * @return milliseconds since the epoch; may jump
   */
  LongSupplier clock();

  /** Returns the test class's node settings as HOCON, for custom node types. */
  String config();

  /**
   * Returns {@link #config} on top of the test settings for remoting, test conductor and cluster,
   * as HOCON. {@link PekkoNode} creates an actor system from it, with Pekko's defaults as fallback.
   */
  String pekkoConfig();

  /** Returns the port of the loopback interface that other nodes reach this node's remoting at. */
  int remotePort(String name);

  /**
   * Returns the port to listen on for remoting; differs from {@link #remotePort} if a proxy is
   * between.
   */
  int bindPort();

  /** Returns a second port that peers connect to, like {@link #remotePort}. */
  int linkPort();

  /** Returns the port to listen on for {@link #linkPort}. */
  int linkBindPort();

  /** Returns the local address to connect to peers from; empty: any. */
  String clientHost();

  /** Returns a further free port of a node, for its service. */
  int servicePort(String name);

  /** Returns the actor system with remoting that is connected to the conductor. */
  ActorSystem system();

  /**
   * Returns the address of another node's actor system, if it has the same name as {@link #system}.
   *
   * @param name of the node
   */
  Address address(String name);

  /**
   * Returns the program that runs on this node.
   *
   * @param type its class
   * @throws ClassCastException if it is something else
   */
  <T> T node(Class<T> type);

  /**
   * Waits until all who run the present task have come to this barrier. Nodes that have nothing to
   * do hold nobody up.
   *
   * @throws RuntimeException if one has failed, or does not come in time
   */
  void barrier(String name);
}
