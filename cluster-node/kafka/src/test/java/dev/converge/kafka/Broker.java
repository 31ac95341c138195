package dev.converge.kafka;

import kafka.Kafka;
import kafka.tools.StorageTool;
import org.apache.kafka.common.Uuid;

/** Formats a broker's storage and runs it, in one JVM. The argument is its configuration file. */
public final class Broker {
  private Broker() {}

  public static void main(String[] args) {
    String[] format = {"format", "--config", args[0], "--cluster-id=" + Uuid.randomUuid()};
    if (StorageTool.execute(format, System.out) != 0) {
      throw new IllegalStateException("cannot format the broker's storage");
    }
    Kafka.main(args);
  }
}
