package dev.converge.edge.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Digest;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.GroupSums;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.Loss;
import dev.converge.edge.protocol.internal.Parts;
import dev.converge.edge.protocol.internal.WriteItem;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A unit of communication between a device and a gateway. A message is a list of frames. All of
 * them may be repeated at any time: nothing happens twice.
 */
public sealed interface Frame {
  /** The version of the protocol that this code speaks. */
  int PROTOCOL = 1;

  /**
   * From the device, first in a session, and whenever it wants other entities.
   *
   * @param lowest the oldest protocol that it speaks
   * @param highest the newest one
   * @param device its name, 1 to 40 characters of {@code [A-Za-z0-9-]}
   * @param run the run of its local data, see {@link WriteName}
   * @param client the name and version of its program, for logs
   * @param types the version that it knows of each type
   * @param want what it wants to have
   * @param code the types whose code it has: it gets their states as {@link EntityState#version}
   *     says
   * @param now its clock, in milliseconds since 1970
   * @param lastSync when it was last through with everything, by the same clock; 0 for never. To be
   *     shown, not to be reckoned with
   * @param pending how many writes it has that no gateway has taken
   * @param oldest the age of the oldest of them, in milliseconds
   * @param can the {@link Capabilities} that the gateway may use towards the device
   * @param history the last {@link Mark#history} that it has stored; null for none
   */
  record Hello(
      int lowest,
      int highest,
      String device,
      String run,
      String client,
      Map<String, Integer> types,
      List<Filter> want,
      SortedSet<String> code,
      long now,
      long lastSync,
      int pending,
      long oldest,
      Set<String> can,
      @Nullable String history)
      implements Frame {
    public Hello {
      types = Map.copyOf(types);
      want = List.copyOf(want);
      code = Collections.unmodifiableSortedSet(new TreeSet<>(code));
      can = Set.copyOf(can);
    }

    /** Creates the hello of a device without a history. */
    public Hello(
        int lowest,
        int highest,
        String device,
        String run,
        String client,
        Map<String, Integer> types,
        List<Filter> want,
        SortedSet<String> code,
        long now,
        long lastSync,
        int pending,
        long oldest,
        Set<String> can) {
      this(
          lowest, highest, device, run, client, types, want, code, now, lastSync, pending, oldest,
          can, null);
    }

    /** Creates the hello of a device without capabilities. */
    public Hello(
        int lowest,
        int highest,
        String device,
        String run,
        String client,
        Map<String, Integer> types,
        List<Filter> want,
        SortedSet<String> code,
        long now,
        long lastSync,
        int pending,
        long oldest) {
      this(
          lowest, highest, device, run, client, types, want, code, now, lastSync, pending, oldest,
          Set.of());
    }

    /** Returns a copy that wants other entities. */
    public Hello withWant(List<Filter> other) {
      return new Hello(
          lowest, highest, device, run, client, types, other, code, now, lastSync, pending, oldest,
          can, history);
    }
  }

  /**
   * A device's commands, in order for each entity. Answered by {@link Verdicts}.
   *
   * @param batch a number that is given back
   * @param until the cluster's time, in milliseconds since 1970, up to which the batch may become
   *     events. A gateway that comes to it later answers {@link Verdict.Is#AGAIN}
   * @param items at most {@link Limits#items}
   * @param access the stored {@link Access#token}, which the writes wait for; null for none
   */
  record Write(long batch, long until, List<WriteItem> items, @Nullable String access)
      implements Frame {
    public Write {
      items = List.copyOf(items);
    }

    /** Creates a batch of a device that has no groups. */
    public Write(long batch, long until, List<WriteItem> items) {
      this(batch, until, items, null);
    }

    /**
     * Returns all earlier writes of the device that an item was made on top of: those that it
     * names, and those that these name in turn, as far as they are in this frame. O(items + names).
     */
    public SortedSet<WriteName> own(WriteItem item) {
      Map<WriteName, List<WriteName>> named = new HashMap<>();
      for (WriteItem each : items) {
        named.put(each.name(), each.own());
      }
      SortedSet<WriteName> all = new TreeSet<>();
      Deque<WriteName> next = new ArrayDeque<>(item.own());
      while (!next.isEmpty()) {
        WriteName one = next.pop();
        if (all.add(one)) {
          next.addAll(named.getOrDefault(one, List.of()));
        }
      }
      return all;
    }
  }

  /**
   * A device's request for an immediate read. Answered by {@link Answer}.
   *
   * @param ask a number that is given back
   * @param strong whether a majority of nodes is to be asked
   * @param after a token that the state has to cover; null for none
   * @param linearizable whether the state must be final and current; gateways up to 0.6.0 ignore it
   */
  record Read(
      long ask,
      String type,
      String id,
      boolean strong,
      @Nullable String after,
      boolean linearizable)
      implements Frame {
    /** Creates a read that is not linearizable. */
    public Read(long ask, String type, String id, boolean strong, @Nullable String after) {
      this(ask, type, id, strong, after, false);
    }
  }

  /**
   * From the device: send what is new. Answered by {@link Changes}.
   *
   * @param ask a number that is given back
   * @param from the checkpoint that it has stored; null for none
   * @param behind of what it wants, what is sent whatever the checkpoint says, also if nothing was
   *     written there yet: it lacks them, or did not take the state that it was sent
   * @param delay how long the answer may wait for something new, in milliseconds
   * @param room the bytes of states, before compression, after which the answer ends; 0 leaves that
   *     to the gateway
   * @param digest of the states that the device holds at {@code from}, or null
   * @param holds ids that the device holds although a {@link Sum} differs; those that the user may
   *     not read are sent as gone
   * @param check entities in which to look for lost writes, although they may not have changed
   */
  record Got(
      long ask,
      @Nullable String from,
      List<Filter> behind,
      long delay,
      int room,
      @Nullable Digest digest,
      List<Filter> holds,
      List<Loss.Check> check)
      implements Frame {
    /** The most ids in {@link #holds}. */
    public static final int MAX_HOLDS = 1_000;

    public Got {
      behind = List.copyOf(behind);
      holds = List.copyOf(holds);
      check = List.copyOf(check);
    }

    /** Creates a request that does not look for lost writes. */
    public Got(
        long ask,
        @Nullable String from,
        List<Filter> behind,
        long delay,
        int room,
        @Nullable Digest digest,
        List<Filter> holds) {
      this(ask, from, behind, delay, room, digest, holds, List.of());
    }

    /** Creates a request that has no ids checked. */
    public Got(
        long ask,
        @Nullable String from,
        List<Filter> behind,
        long delay,
        int room,
        @Nullable Digest digest) {
      this(ask, from, behind, delay, room, digest, List.of());
    }

    /** Creates a question without a digest. */
    public Got(long ask, @Nullable String from, List<Filter> behind, long delay, int room) {
      this(ask, from, behind, delay, room, null);
    }

    /** Creates a question that leaves the size of the answer to the gateway. */
    public Got(long ask, @Nullable String from, List<Filter> behind, long delay) {
      this(ask, from, behind, delay, 0);
    }
  }

  /**
   * From the device: joins the room of an entity, updates its state there, or leaves. Answered by
   * {@link Peers}.
   *
   * @param state a small value for the others to see, such as a name and a cursor; null to leave
   */
  record Presence(String type, String id, @Nullable JsonNode state) implements Frame {
    /** The most bytes of a state, as JSON. */
    public static final int MAX_STATE = 1_024;

    /** The most levels of arrays and objects in a state. */
    public static final int MAX_DEPTH = 32;
  }

  /**
   * From the gateway: all other members of a room. The list replaces the one before.
   *
   * @param denied whether the caller may not read the entity, and so has not joined
   */
  record Peers(String type, String id, List<Peer> peers, boolean denied) implements Frame {
    /** Copies the list. */
    public Peers {
      peers = List.copyOf(peers);
    }

    /** Creates the list of a room that the caller may join. */
    public Peers(String type, String id, List<Peer> peers) {
      this(type, id, peers, false);
    }
  }

  /**
   * A member of a presence room, with the state from its last {@link Presence} frame.
   *
   * @param user its authenticated user if access rules apply to that user; else null
   */
  record Peer(String device, String run, JsonNode state, @Nullable String user) {
    /** Creates a member without a user. */
    public Peer(String device, String run, JsonNode state) {
      this(device, run, state, null);
    }
  }

  /**
   * The groups of a user. A device deletes the states that are in none of them.
   *
   * @param token the memberships that they result from; opaque, for {@link Write#access}
   */
  record Access(List<String> groups, String token) {
    public Access {
      groups = List.copyOf(groups);
    }
  }

  /**
   * The hash of the ids in a group, see {@link GroupSums}.
   *
   * @param filter an index into {@link Welcome#want}
   */
  record Sum(String group, int filter, long sum) {}

  /**
   * From the gateway: back-pressure. The session goes on.
   *
   * @param millis the pause before the next {@link Write}
   * @param items the most writes in that one; 0 for as many as {@link Limits} allow
   */
  record Slow(long millis, int items) implements Frame {}

  /**
   * From the device: a piece of a large command, see {@link Parts}. Answered by {@link Have}.
   *
   * @param ask a number that is given back
   * @param sum SHA-256 of the whole command, in hexadecimal digits
   * @param size the bytes of the whole command
   * @param at the offset of this piece
   * @param bytes the piece in base64; empty to ask how much is there
   */
  record Piece(long ask, String sum, int size, int at, String bytes) implements Frame {}

  /** From the gateway: it has the first {@code upTo} of the {@code size} bytes of a command. */
  record Have(long ask, int upTo, int size) implements Frame {}

  /**
   * From the gateway: the answer to {@link Hello}.
   *
   * @param protocol the one to speak
   * @param node the gateway's name
   * @param sync the name of the session, for logs and for {@code X-Session-Id}
   * @param now the cluster's time, in milliseconds since 1970
   * @param types the versions of types that it reads, for those the device has named or wants
   * @param want what the device gets
   * @param limits what the gateway takes
   * @param remember for how many milliseconds the names of writes count
   * @param can the {@link Capabilities} of the gateway
   * @param denied the filters and ids of {@link Hello#want} that are not granted in full
   * @param user the caller's name; null for an anonymous caller or an enrolled device
   */
  record Welcome(
      int protocol,
      String node,
      String sync,
      long now,
      Map<String, Versions> types,
      List<Filter> want,
      Limits limits,
      long remember,
      Set<String> can,
      List<Filter> denied,
      @Nullable String user)
      implements Frame {
    public Welcome {
      types = Map.copyOf(types);
      want = List.copyOf(want);
      can = Set.copyOf(can);
      denied = List.copyOf(denied);
    }

    /** Creates a welcome that denies nothing and names no user. */
    public Welcome(
        int protocol,
        String node,
        String sync,
        long now,
        Map<String, Versions> types,
        List<Filter> want,
        Limits limits,
        long remember,
        Set<String> can) {
      this(protocol, node, sync, now, types, want, limits, remember, can, List.of(), null);
    }

    /** Returns whether the device has asked for an entity that it may not read. */
    public boolean denies(String type, String id) {
      return denied.stream().anyMatch(filter -> filter.has(type, id))
          && want.stream().noneMatch(filter -> filter.has(type, id));
    }
  }

  /**
   * From the gateway, before the verdicts or states of a message: the history that they belong to.
   *
   * @param history text that only nodes understand, for the next {@link Hello}
   * @param now the cluster's time, in the response to a {@link Write}; else 0
   */
  record Mark(String history, long now) implements Frame {}

  /**
   * From the gateway: the device holds something that the cluster does not. The device discards its
   * confirmed states and its checkpoint, and begins a new session.
   *
   * @param history replaces the stored {@link Mark#history}
   * @param kept a token that covers the events which the cluster still has; null if no write is
   *     lost
   * @param removed whether an operator removed the other events on purpose, so that the device must
   *     not resend their writes by itself
   */
  record Reset(String history, @Nullable String kept, boolean removed) implements Frame {}

  /**
   * The versions of a type that a gateway reads.
   *
   * @param lowest the oldest
   * @param present the one that it writes
   */
  record Versions(int lowest, int present) {}

  /**
   * The gateway's verdicts on some or all writes, possibly repeated.
   *
   * @param batch of the {@link Write} that it answers; 0 if none
   * @param items the verdicts
   * @param safe writes that a majority of nodes has now
   */
  record Verdicts(long batch, List<Verdict> items, List<WriteName> safe) implements Frame {
    public Verdicts {
      items = List.copyOf(items);
      safe = List.copyOf(safe);
    }
  }

  /** From the gateway, before {@link Changes}: what has become of accepted writes. */
  record Lost(List<Loss> items) implements Frame {
    public Lost {
      items = List.copyOf(items);
    }
  }

  /**
   * The gateway's states that are new since the checkpoint.
   *
   * @param ask the number of the {@link Got}
   * @param items the states
   * @param from the checkpoint that holds once these are stored; text that only nodes understand
   * @param finalTo events up to this time, in milliseconds since 1970, are in their last order
   * @param more whether there is more behind this checkpoint already
   * @param access the user's groups, to be applied before the items; null if they are unchanged
   * @param sums what the device should hold after this frame; null if it need not compare
   * @param lagging whether the device has events that the gateway lacks, so that these states may
   *     lack parts of the device's batches
   * @param continues whether the long poll stays open, and another page will follow this cursor
   */
  record Changes(
      long ask,
      List<EntityState> items,
      String from,
      long finalTo,
      boolean more,
      @Nullable Access access,
      @Nullable List<Sum> sums,
      boolean lagging,
      boolean continues)
      implements Frame {
    public Changes {
      items = List.copyOf(items);
      sums = sums == null ? null : List.copyOf(sums);
    }

    /** Creates changes that end their request. */
    public Changes(
        long ask,
        List<EntityState> items,
        String from,
        long finalTo,
        boolean more,
        @Nullable Access access,
        @Nullable List<Sum> sums,
        boolean lagging) {
      this(ask, items, from, finalTo, more, access, sums, lagging, false);
    }

    /** Creates changes that are not lagging. */
    public Changes(
        long ask,
        List<EntityState> items,
        String from,
        long finalTo,
        boolean more,
        @Nullable Access access,
        @Nullable List<Sum> sums) {
      this(ask, items, from, finalTo, more, access, sums, false);
    }

    /** Creates the changes for a caller to whom no access rules apply. */
    public Changes(long ask, List<EntityState> items, String from, long finalTo, boolean more) {
      this(ask, items, from, finalTo, more, null, null);
    }

    /** Returns a copy that {@link #continues}. */
    public Changes continued() {
      return new Changes(ask, items, from, finalTo, more, access, sums, lagging, true);
    }
  }

  /**
   * The gateway's answer to {@link Read}.
   *
   * @param ask the number of the question
   * @param item the state; null if there is a problem
   * @param problem what went wrong; null if nothing did
   * @param linearizable whether the state comes from a linearizable read
   */
  record Answer(
      long ask, @Nullable EntityState item, @Nullable Problem problem, boolean linearizable)
      implements Frame {
    /** Creates a response that is not linearizable. */
    public Answer(long ask, @Nullable EntityState item, @Nullable Problem problem) {
      this(ask, item, problem, false);
    }
  }

  /**
   * An error reported by a gateway.
   *
   * @param code a constant of this class, or a code that a later version has added
   * @param detail a human-readable description
   * @param field the invalid field of the message, or null
   * @param after the delay before a retry, in milliseconds; 0 if the gateway suggests none
   * @param lowest for {@link #UPGRADE_REQUIRED}, the lowest supported protocol version; otherwise 0
   */
  record Problem(String code, String detail, @Nullable String field, long after, int lowest)
      implements Frame {
    /** The device's application is too old or too new for this cluster. */
    public static final String UPGRADE_REQUIRED = "upgrade-required";

    /** The device is not authorized for the operation. */
    public static final String NOT_ALLOWED = "not-allowed";

    /** The device has been revoked. */
    public static final String REVOKED = "revoked";

    /** A message exceeds the gateway's {@link Limits}. */
    public static final String TOO_LARGE = "too-large";

    /** A rate limit or quota has been exceeded. */
    public static final String TOO_MANY = "too-many";

    /** The message is not an array of frames, or a frame is malformed. */
    public static final String BAD_FRAME = "bad-frame";

    /** The gateway does not recognize a frame and has ignored it. */
    public static final String UNKNOWN_FRAME = "unknown-frame";

    /** A command does not match its checksum. */
    public static final String BAD_CHECKSUM = "bad-checksum";

    /** A batch arrived after its deadline. */
    public static final String LATE_BATCH = "late-batch";

    /** The session is unknown to the gateway. The device must send {@link Hello} first. */
    public static final String HELLO_FIRST = "hello-first";

    /** The gateway is overloaded. */
    public static final String OVERLOADED = "overloaded";

    /** The gateway is shutting down. The device should fail over to another gateway. */
    public static final String NODE_STOPS = "node-stops";

    /** The gateway does not support the schema version of a write. */
    public static final String SCHEMA = "schema";

    /** The entity type is not registered on the gateway. */
    public static final String UNKNOWN_TYPE = "unknown-type";

    /** The gateway is temporarily unable to load or encode the entity. */
    public static final String UNAVAILABLE = "unavailable";

    /** Returns a problem with only a code and a detail. */
    public static Problem of(String code, String detail) {
      return new Problem(code, detail, null, 0, 0);
    }

    /** Returns a transient problem, which the device should retry after the given delay. */
    public static Problem passing(String code, String detail, long after) {
      return new Problem(code, detail, null, after, 0);
    }

    /**
     * Returns whether the problem is permanent, so that retrying with the same application cannot
     * succeed.
     */
    public boolean isFinal() {
      return code.equals(UPGRADE_REQUIRED) || code.equals(REVOKED);
    }
  }

  /**
   * A frame of a later version. A gateway answers {@link Problem#UNKNOWN_FRAME}; a device passes it
   * over.
   *
   * @param name what it is called
   */
  record Unknown(String name) implements Frame {}
}
