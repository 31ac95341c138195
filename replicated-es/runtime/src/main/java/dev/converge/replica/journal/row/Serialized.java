package dev.converge.replica.journal.row;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.replica.wire.ConvergeSerializer;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;

/**
 * An event or a snapshot of an ordinary persistent actor, as it is stored.
 *
 * <p>Metadata is stored in the same column as the value, so that the tables are unchanged and a row
 * without metadata is only what its serializer wrote.
 *
 * @param serializer the identifier of the serializer that wrote the bytes
 * @param manifest that serializer's manifest
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Serialized(int serializer, String manifest, byte[] bytes) {
  /** Part of the storage format: never change it. */
  private static final String WITH_METADATA = "with-metadata-1";

  /** A deserialized value, and its metadata if it has any. */
  public record Content(Object value, @Nullable Object metadata) {}

  /** Serializes a value, and throws whatever its serializer throws. */
  public static Serialized of(
      Serialization serialization, Object value, @Nullable Object metadata) {
    if (metadata == null) {
      Serializer serializer = serialization.findSerializerFor(value);
      return new Serialized(
          serializer.identifier(),
          Serializers.manifestFor(serializer, value),
          serialization.serialize(value).get());
    }
    BinaryWriter out = new BinaryWriter();
    of(serialization, value, null).writeTo(out);
    of(serialization, metadata, null).writeTo(out);
    return new Serialized(ConvergeSerializer.IDENTIFIER, WITH_METADATA, out.toByteArray());
  }

  private void writeTo(BinaryWriter out) {
    out.writeFixed32(serializer).writeString(manifest).writeBytes(bytes);
  }

  /** Deserializes the value, and throws whatever its serializer throws. */
  public Content content(Serialization serialization) {
    if (serializer != ConvergeSerializer.IDENTIFIER || !manifest.equals(WITH_METADATA)) {
      return new Content(value(serialization), null);
    }
    BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
    Serialized value = readFrom(in);
    Serialized metadata = readFrom(in);
    in.expectEnd();
    return new Content(value.value(serialization), metadata.value(serialization));
  }

  private static Serialized readFrom(BinaryReader in) {
    return new Serialized(in.readFixed32(), in.readString(), in.readBytes());
  }

  private Object value(Serialization serialization) {
    return serialization.deserialize(bytes, serializer, manifest).get();
  }
}
