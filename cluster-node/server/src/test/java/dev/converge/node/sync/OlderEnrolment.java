package dev.converge.node.sync;

import dev.converge.node.security.access.Token;
import dev.converge.pekko.Entities;
import dev.converge.pekko.RunOptions;
import java.util.HexFormat;
import java.util.List;

/** Enrols a device without the checks of the HTTP API, as an older version did. */
public final class OlderEnrolment {
  private OlderEnrolment() {}

  /** Returns the token of the device, which may read and write counters. */
  public static String enrol(Entities entities, String device) {
    String token = "cvg_" + "a".repeat(43) + "." + device;
    String hash = HexFormat.of().formatHex(Token.hash(token));
    List<String> types = List.of("counter");
    DeviceRecord entry = new DeviceRecord(hash, "fleet", types, types, 0, false, 0);
    entities
        .get(DeviceEntity.TYPE, device)
        .run(new DeviceEntity.Change(entry, true), RunOptions.DEFAULT)
        .toCompletableFuture()
        .join();
    return token;
  }
}
