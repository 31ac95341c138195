package dev.converge.multinode.device;

import org.jspecify.annotations.Nullable;

/** A bad network between devices and the cluster. */
interface Gate extends AutoCloseable {
  /** Returns the address that devices use. */
  String url();

  /** Sets the fault for future requests; null for none. */
  void fail(Fault.@Nullable Rate next);

  @Override
  void close();
}
