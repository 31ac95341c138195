package dev.converge.edge.client.core;

import dev.converge.edge.protocol.Frame;
import java.util.List;

/**
 * The state of the current connection that outlasts a repeated hello.
 *
 * @param keepsOrder whether its messages reach one gateway once and in order
 * @param firstAsk the lowest request number since the last hello; responses to earlier requests do
 *     not cover all that the device wants
 * @param isCaughtUp whether the last states came without {@link Frame.Changes#more}
 * @param suspects the states that the gateway is to confirm, as the sums of their groups differ
 * @param holdsAsk the request that has named the first suspects; 0 for none
 */
record Link(
    boolean keepsOrder,
    long firstAsk,
    boolean isCaughtUp,
    List<EntityName> suspects,
    long holdsAsk) {
  static final Link NONE = new Link(false, 0, false);

  Link(boolean keepsOrder, long firstAsk, boolean isCaughtUp) {
    this(keepsOrder, firstAsk, isCaughtUp, List.of(), 0);
  }

  Link caughtUp(boolean is) {
    return new Link(keepsOrder, firstAsk, is, suspects, holdsAsk);
  }

  Link suspecting(List<EntityName> names, long ask) {
    return new Link(keepsOrder, firstAsk, isCaughtUp, List.copyOf(names), ask);
  }
}
