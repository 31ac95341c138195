package dev.converge.entity.internal;

import dev.converge.entity.internal.TypeCodecs.CborStateCodec;
import dev.converge.entity.internal.codec.CborStates;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.StateCodec;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The codecs of one entity's snapshots. If its state comes from a snapshot without private fields,
 * they mark the following snapshots, so that the loss is still reported after a restart. For the
 * project's own modules.
 */
public final class SnapshotStates<S> {
  private final StateCodec<S> codec;
  private final Consumer<String> lacking;

  /** Describes the last snapshot that was read. */
  private volatile boolean isIncomplete;

  /** Creates codecs that tell {@code lacking} the names of the fields that a state may lack. */
  public SnapshotStates(StateCodec<S> codec, Consumer<String> lacking) {
    this.codec = codec;
    this.lacking = lacking;
  }

  /** Works like {@link StoredStates#current}, and refuses a snapshot without private fields. */
  public StateCodec<S> current() {
    return checking(StoredStates.current(codec), false);
  }

  /** Works like {@link StoredStates#converting}, for a snapshot whose events are gone. */
  public StateCodec<S> converting(Supplier<S> emptyState) {
    return checking(StoredStates.converting(codec, emptyState), true);
  }

  private StateCodec<S> checking(StateCodec<S> plain, boolean isOnlyCopy) {
    if (!(RevisedStates.plain(codec) instanceof CborStateCodec<S> cbor)
        || cbor.privateFields().isEmpty()) {
      return plain;
    }
    return new StateCodec<>() {
      @Override
      public byte[] encode(S state) {
        byte[] bytes = plain.encode(state);
        return isIncomplete ? CborStates.markIncomplete(bytes) : bytes;
      }

      @Override
      public int version() {
        return plain.version();
      }

      @Override
      public S decode(byte[] bytes) {
        return decode(bytes, version());
      }

      @Override
      public S decode(byte[] bytes, int version) {
        boolean isOld = cbor.mayLackPrivateFields(bytes);
        if (isOld && !isOnlyCopy) {
          throw new WireException(
              "the snapshot may lack the private fields " + StoredStates.privateFields(cbor), null);
        }
        S state = plain.decode(bytes, version);
        // A new revision, which can migrate the state, is how an operator accepts the loss.
        isIncomplete = version == version() && (isOld || cbor.isMarkedIncomplete(bytes));
        if (isOld || isIncomplete) {
          lacking.accept(StoredStates.privateFields(cbor));
        }
        return state;
      }
    };
  }
}
