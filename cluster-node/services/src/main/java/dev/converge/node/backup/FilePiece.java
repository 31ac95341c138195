package dev.converge.node.backup;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.node.files.FileKey;

/** Consecutive bytes of an attachment. The pieces of a file are adjacent and in order. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record FilePiece(FileKey key, long offset, boolean isLast, byte[] bytes) {
  byte[] encode() {
    return key.writeTo(new BinaryWriter())
        .writeVarint(offset)
        .writeBoolean(isLast)
        .writeBytes32(bytes)
        .toByteArray();
  }

  static FilePiece decode(byte[] body) throws BackupException {
    try {
      BinaryReader in = new BinaryReader(body, DecodingLimits.INPUT_SIZE);
      return new FilePiece(FileKey.read(in), in.readNatural(), in.readBoolean(), in.readBytes32());
    } catch (DecodingException e) {
      throw new BackupException("cannot decode an attachment of the backup: " + e.getMessage());
    }
  }
}
