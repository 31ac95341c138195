package dev.converge.edge.client.core;

import dev.converge.edge.protocol.Frame;

/**
 * The state of the current connection that outlasts a repeated hello.
 *
 * @param keepsOrder whether its messages reach one gateway once and in order
 * @param firstAsk the lowest request number since the last hello; responses to earlier requests do
 *     not cover all that the device wants
 * @param isCaughtUp whether the last states came without {@link Frame.Changes#more}
 */
record Link(boolean keepsOrder, long firstAsk, boolean isCaughtUp) {
  static final Link NONE = new Link(false, 0, false);

  Link caughtUp(boolean is) {
    return new Link(keepsOrder, firstAsk, is);
  }
}
