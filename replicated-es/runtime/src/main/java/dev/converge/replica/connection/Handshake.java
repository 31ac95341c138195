package dev.converge.replica.connection;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.connection.Frame.Kind;
import dev.converge.replica.connection.NameClaims.Claim;
import dev.converge.replica.connection.NameClaims.Refusal;
import dev.converge.replica.partition.PartitionLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The handshake by which two nodes identify each other and prove that they know the secret.
 *
 * <pre>
 * caller                                      listener
 *   HELLO version, caller, listener,
 *         where the caller listens, number  →
 *                                           ← CHALLENGE number, process id
 *   PROOF                                   →
 *                                           ← PROOF
 * </pre>
 *
 * <p>A proof is about all that was said and about who gives it, so that none can be used again, nor
 * be sent back. The caller gives the first one: it knows whom it calls, while anybody can call.
 *
 * <p>The caller's layout precedes its number. Version 1, which 0.7.0 sends for one partition, has
 * none. The listener compares the layouts after the caller's proof, so that a node without the
 * secret cannot raise an alarm.
 *
 * <p>A listener on a port that the system chose appends its process id to the challenge. After a
 * restart that port may belong to another cluster's node of the same name, and the caller notices
 * by the id.
 *
 * <p>A caller that must be the only process of its name, unlike a worker, follows its HELLO with a
 * claim. If the listener's {@link NameClaims} refuse it, NAME_IN_USE replaces the last PROOF. It is
 * signed, so that a node without the secret cannot stop the caller's writes. Single-threaded; the
 * number is an argument.
 */
final class Handshake {
  /** Bytes of the longest frame of it. */
  static final int MAX_PAYLOAD = 512;

  /** The part of a refusal by which a caller knows its cause. It is part of the wire format. */
  static final String DIFFERENT_SECRETS = "have different secrets";

  private static final int VERSION = 2;
  private static final int WITHOUT_LAYOUT = 1;
  private static final int NUMBER_BYTES = 32;
  private static final int CLAIM_BYTES = 17;
  private static final byte[] NOTHING = new byte[0];

  private final String self;
  private final boolean isCaller;
  private final byte[] number;

  /** After the peer's proof, the one of the accepted secrets that the peer has. */
  private Secret secret;

  /** The listener's process id; empty if it has none, or if the caller accepts any. */
  private byte[] process = NOTHING;

  /** The caller's listening address. */
  private String address;

  private PartitionLayout layout = PartitionLayout.SINGLE;

  /** The layout in the caller's HELLO, which is not authenticated before its proof. */
  private PartitionLayout callerLayout = PartitionLayout.SINGLE;

  private @Nullable LayoutMismatch mismatch;
  private @Nullable Claim claim;
  private Function<Claim, @Nullable Refusal> admission = _ -> null;
  private @Nullable Refusal refusal;
  private @Nullable String peer;
  private byte[] hello = NOTHING;
  private byte @Nullable [] said;
  private boolean isDone;

  private Handshake(
      String self,
      String address,
      @Nullable String peer,
      Secret secret,
      boolean isCaller,
      byte[] number) {
    this.self = self;
    this.address = address;
    this.peer = peer;
    this.secret = secret;
    this.isCaller = isCaller;
    this.number = number;
  }

  /**
   * Creates the connecting side.
   *
   * @param address where it takes connections itself: {@code host:port}
   * @param number 32 random bytes
   */
  static Handshake caller(String self, String address, String peer, Secret secret, byte[] number) {
    return new Handshake(self, address, peer, secret, true, number);
  }

  /** Creates the accepting side. */
  static Handshake listener(String self, Secret secret, byte[] number) {
    return new Handshake(self, "", null, secret, false, number);
  }

  /** Sets the process id that a listener announces, or that a caller requires; empty for none. */
  Handshake withProcess(byte[] id) {
    process = id;
    return this;
  }

  /** Returns the listener's process id, once the handshake is done; empty if it has none. */
  byte[] process() {
    return process;
  }

  /** Sets this node's layout. With one partition, the key does not decide where data is stored. */
  Handshake withLayout(PartitionLayout own) {
    layout = own.isPartitioned() ? own : PartitionLayout.SINGLE;
    return this;
  }

  /** Sets the identity that a caller sends. */
  Handshake withClaim(Claim own) {
    claim = own;
    return this;
  }

  /** Sets the listener's decision on the claim of an authenticated caller; null admits it. */
  void admitBy(Function<Claim, @Nullable Refusal> decision) {
    admission = decision;
  }

  /** Returns the frame that follows the caller's first; null if it has no claim. */
  @Nullable Frame claimFrame() {
    if (claim == null) {
      return null;
    }
    ByteBuffer out = ByteBuffer.allocate(CLAIM_BYTES);
    out.putLong(claim.process().getMostSignificantBits());
    out.putLong(claim.process().getLeastSignificantBits());
    return new Frame(Kind.ALIVE, 0, out.put((byte) (claim.isDuplicate() ? 1 : 0)).array());
  }

  /** Takes the payload of a heartbeat that arrives during the handshake. */
  void alive(ByteBuffer payload) {
    if (!isCaller && payload.remaining() >= CLAIM_BYTES) {
      claim = new Claim(new UUID(payload.getLong(), payload.getLong()), (payload.get() & 1) != 0);
    }
  }

  /** Returns whether the caller's claim was admitted. */
  boolean holdsName() {
    return isDone && claim != null;
  }

  /** Returns the refusal of the caller's claim, which ends the handshake; null if there is none. */
  @Nullable Refusal refusal() {
    return refusal;
  }

  /** Returns the layouts if the handshake was refused because they differ, and null otherwise. */
  @Nullable LayoutMismatch mismatch() {
    return mismatch;
  }

  /** Takes the other end's reason for closing the connection. */
  void refused(String why) {
    if (isCaller && !isDone) {
      PartitionLayout other = LayoutMismatch.layoutIn(why);
      if (other != null && !other.equals(layout)) {
        mismatch = new LayoutMismatch(self, layout, peer(), other);
      }
    }
  }

  /** Returns the caller's first frame. */
  Frame hello() {
    BinaryWriter out = new BinaryWriter();
    out.writeByte(VERSION).writeString(self);
    out.writeString(peer()).writeString(address);
    out.writeVarint(layout.count()).writeVarint(layout.keySegments());
    hello = out.writeRaw(number, 0, number.length).toByteArray();
    return new Frame(Kind.HELLO, 0, hello);
  }

  /** Returns the peer's name, which may not be authenticated yet. */
  String peer() {
    return peer == null ? "somebody" : peer;
  }

  /**
   * Returns the caller's claimed listening address; empty on the accepting side until it arrives.
   */
  String address() {
    return address;
  }

  /** Returns whether the other end has proved that it knows the secret. */
  boolean isDone() {
    return isDone;
  }

  /**
   * Takes what the other end says.
   *
   * @return the answer, if there is one
   * @throws WireException if it is not a peer; its message is for both ends
   */
  @Nullable Frame take(Frame frame) {
    if (frame.kind() == Kind.HELLO && !isCaller && said == null) {
      return challenge(frame.payload());
    }
    if (frame.kind() == Kind.CHALLENGE && isCaller && said == null) {
      checkProcess(frame.payload());
      said = both(hello, frame.payload());
      return proof(said, true);
    }
    byte[] all = said;
    if (frame.kind() == Kind.NAME_IN_USE && isCaller && all != null) {
      refusal = readRefusal(all, frame.payload());
      return null;
    }
    if (frame.kind() != Kind.PROOF || all == null) {
      throw new WireException("unexpected " + frame.kind() + " frame", null);
    }
    secret = provedBy(frame.payload(), about(all, !isCaller));
    if (!isCaller && !callerLayout.equals(layout)) {
      LayoutMismatch found = new LayoutMismatch(self, layout, peer(), callerLayout);
      mismatch = found;
      throw new WireException(found.message(), null);
    }
    refusal = isCaller || claim == null ? null : admission.apply(claim);
    if (refusal != null) {
      byte[] why =
          new BinaryWriter()
              .writeBoolean(refusal.isDuplicate())
              .writeString(refusal.holder())
              .toByteArray();
      return new Frame(Kind.NAME_IN_USE, 0, both(why, secret.prove(about(both(all, why), false))));
    }
    isDone = true;
    return isCaller ? null : proof(all, false);
  }

  private Refusal readRefusal(byte[] all, byte[] payload) {
    try {
      BinaryReader in = new BinaryReader(payload, DecodingLimits.DEFAULT);
      byte[] why = in.readBytes();
      provedBy(in.readBytes(), about(both(all, why), false));
      BinaryReader reason = new BinaryReader(why, DecodingLimits.DEFAULT);
      boolean isDuplicate = reason.readBoolean();
      return new Refusal(reason.readString(), isDuplicate);
    } catch (DecodingException e) {
      throw new WireException("invalid handshake: " + e.getMessage(), e);
    }
  }

  private Secret provedBy(byte[] proof, byte[] what) {
    for (Secret accepted : secret.accepted()) {
      if (accepted.isProof(proof, what)) {
        return accepted;
      }
    }
    throw new WireException(
        peer() + " and " + self + " " + DIFFERENT_SECRETS + " (converge.link.secret)", null);
  }

  private void checkProcess(byte[] challenge) {
    byte[] id =
        Arrays.copyOfRange(challenge, Math.min(NUMBER_BYTES, challenge.length), challenge.length);
    if (process.length > 0 && !Arrays.equals(process, id)) {
      throw new WireException(
          "the previous port of " + peer() + " is now used by another process", null);
    }
    process = id;
  }

  private Frame challenge(byte[] theirHello) {
    try {
      BinaryReader in = new BinaryReader(theirHello, DecodingLimits.DEFAULT);
      int version = in.readByte();
      if (version != VERSION && version != WITHOUT_LAYOUT) {
        throw new WireException(
            "unsupported connection protocol version "
                + version
                + "; "
                + self
                + " supports versions 1 and 2",
            null);
      }
      String caller = in.readString();
      String called = in.readString();
      String from = in.readString();
      if (version == VERSION) {
        int count = in.readInt(PartitionLayout.MAX_COUNT);
        callerLayout = new PartitionLayout(count, in.readInt(Integer.MAX_VALUE));
      }
      if (!ReplicaId.isValidName(caller) || in.remaining() != NUMBER_BYTES) {
        throw new WireException("invalid handshake", null);
      }
      if (!called.equals(self)) {
        throw new WireException(
            "the connection reached " + self + " instead of the requested node", null);
      }
      Sockets.check(from);
      peer = caller;
      address = from;
    } catch (DecodingException | IllegalArgumentException e) {
      throw new WireException("invalid handshake: " + e.getMessage(), e);
    }
    byte[] challenge = Arrays.copyOf(number, number.length + process.length);
    System.arraycopy(process, 0, challenge, number.length, process.length);
    said = both(theirHello, challenge);
    return new Frame(Kind.CHALLENGE, 0, challenge);
  }

  private Frame proof(byte[] all, boolean ofCaller) {
    return new Frame(Kind.PROOF, 0, secret.prove(about(all, ofCaller)));
  }

  private static byte[] both(byte[] hello, byte[] challenge) {
    return new BinaryWriter().writeBytes(hello).writeBytes(challenge).toByteArray();
  }

  private static byte[] about(byte[] all, boolean ofCaller) {
    return new BinaryWriter().writeBoolean(ofCaller).writeBytes(all).toByteArray();
  }
}
