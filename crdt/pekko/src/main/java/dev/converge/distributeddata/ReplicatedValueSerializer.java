package dev.converge.distributeddata;

import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.binary.CrdtCodec;
import dev.converge.crdt.binary.DecodingException;
import java.io.NotSerializableException;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Serializes a {@link ReplicatedValue} for replication and durable storage, using the value's codec
 * and the codec's name as the manifest. This artifact's {@code reference.conf} registers it with
 * Pekko.
 */
public final class ReplicatedValueSerializer extends SerializerWithStringManifest {
  /** Never changes: it is part of what is stored. */
  static final int IDENTIFIER = 170_523;

  private final CodecRegistry codecs;

  public ReplicatedValueSerializer(ExtendedActorSystem system) {
    this.codecs = CodecRegistry.get(system);
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object value) {
    return ((ReplicatedValue<?>) value).codec().name();
  }

  @Override
  public byte[] toBinary(Object value) {
    return encode((ReplicatedValue<?>) value);
  }

  private static <V extends Crdt<V>> byte[] encode(ReplicatedValue<V> value) {
    return value.codec().encode(value.value());
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    CrdtCodec<?> codec = codecs.find(manifest);
    if (codec == null) {
      throw new NotSerializableException(
          "codec '"
              + manifest
              + "' not found; register it with CodecRegistry.get(system).add at startup on every node");
    }
    return decode(codec, bytes);
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // All that can be replicated is a Crdt of itself.
  private static Object decode(CrdtCodec codec, byte[] bytes) throws NotSerializableException {
    try {
      return ReplicatedValue.of((Crdt) codec.decode(bytes), codec);
    } catch (DecodingException e) {
      NotSerializableException failure = new NotSerializableException(e.getMessage());
      failure.initCause(e);
      throw failure;
    }
  }
}
