package dev.converge.edge.client.internal.core;

import dev.converge.crdt.persistent.PersistentMap;
import dev.converge.crdt.persistent.PersistentSet;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.protocol.Frame;
import java.util.List;

/**
 * The state of the current connection that outlasts a repeated hello.
 *
 * @param keepsOrder whether its messages reach one gateway once and in order
 * @param firstRequest the lowest request number since the last hello; responses to earlier requests
 *     do not cover all that the device wants
 * @param isCaughtUp whether the last states came without {@link Frame.Changes#more}
 * @param suspects the states that the gateway is to confirm, as the sums of their groups differ
 * @param holdsRequest the request that has named the first suspects; 0 for none
 * @param token whether the application may have a newer token than the connection
 * @param probe whether the connection is known to be alive
 * @param ranges the keys are the ranges of the last hello that have been wanted ever since
 * @param unchecked the entities in which the gateway is to look for lost writes
 */
record Link(
    boolean keepsOrder,
    long firstRequest,
    boolean isCaughtUp,
    List<EntityName> suspects,
    long holdsRequest,
    Token token,
    Probe probe,
    PersistentMap<EntityRange, Boolean> ranges,
    PersistentSet<EntityName> unchecked) {
  static final Link NONE =
      new Link(
          false,
          0,
          false,
          List.of(),
          0,
          Token.FIXED,
          Probe.NONE,
          PersistentMap.empty(),
          PersistentSet.empty());

  /** The age of a connection's token. */
  enum Token {
    /** The application has no supplier. */
    FIXED,
    /** It was supplied for the sync in progress. */
    FRESH,
    /** It was supplied for an earlier sync. */
    AGED
  }

  static Link of(Input.Opened opened) {
    Token token = opened.hasSuppliedToken() ? Token.FRESH : Token.FIXED;
    return new Link(
        opened.keepsOrder(),
        0,
        false,
        List.of(),
        0,
        token,
        Probe.NONE,
        PersistentMap.empty(),
        PersistentSet.empty());
  }

  /** Returns the connection after a repeated hello. */
  Link afterHello(long nextRequest) {
    return new Link(keepsOrder, nextRequest, false, List.of(), 0, token, probe, ranges, unchecked);
  }

  /** Returns the connection after a sync. */
  Link synced() {
    return token == Token.FRESH
        ? new Link(
            keepsOrder,
            firstRequest,
            isCaughtUp,
            suspects,
            holdsRequest,
            Token.AGED,
            probe,
            ranges,
            unchecked)
        : this;
  }

  Link caughtUp(boolean is) {
    return new Link(
        keepsOrder, firstRequest, is, suspects, holdsRequest, token, probe, ranges, unchecked);
  }

  Link suspecting(List<EntityName> names, long ask) {
    return new Link(
        keepsOrder,
        firstRequest,
        isCaughtUp,
        List.copyOf(names),
        ask,
        token,
        probe,
        ranges,
        unchecked);
  }

  Link probing(Probe next) {
    return new Link(
        keepsOrder,
        firstRequest,
        isCaughtUp,
        suspects,
        holdsRequest,
        token,
        next,
        ranges,
        unchecked);
  }

  Link withRanges(PersistentMap<EntityRange, Boolean> next) {
    return new Link(
        keepsOrder,
        firstRequest,
        isCaughtUp,
        suspects,
        holdsRequest,
        token,
        probe,
        next,
        unchecked);
  }

  Link checking(PersistentSet<EntityName> next) {
    return new Link(
        keepsOrder, firstRequest, isCaughtUp, suspects, holdsRequest, token, probe, ranges, next);
  }

  /** Returns whether the device has something to ask that only a request for states can carry. */
  boolean hasQuestions() {
    return !suspects.isEmpty() || !unchecked.isEmpty();
  }
}
