package dev.converge.examples.replicatedcounter;

import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** Stores the events of {@link StockTally} in Pekko's journal, each as its one number. */
final class TallySerializer extends SerializerWithStringManifest {
  @Override
  public int identifier() {
    return 7301;
  }

  @Override
  public String manifest(Object event) {
    return event instanceof Tally.Added ? "added" : "reset";
  }

  @Override
  public byte[] toBinary(Object event) {
    long number = event instanceof Tally.Added added ? added.by() : ((Tally.Reset) event).to();
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    long number = ByteBuffer.wrap(bytes).getLong();
    return switch (manifest) {
      case "added" -> new Tally.Added(number);
      case "reset" -> new Tally.Reset(number);
      default -> throw new NotSerializableException("unknown event of a tally: " + manifest);
    };
  }
}
