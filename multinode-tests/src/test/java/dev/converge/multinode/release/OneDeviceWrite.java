package dev.converge.multinode.release;

import dev.converge.edge.client.EdgeClient;
import dev.converge.node.json.Json;
import java.nio.file.Path;

/** A program for the jars of a release, whose device increments the counter "named". */
public final class OneDeviceWrite {
  private OneDeviceWrite() {}

  /** Takes the gateway's address and a folder. */
  public static void main(String[] args) {
    try (EdgeClient van = EdgeClient.open(DeviceTour.config(args[0], Path.of(args[1]), "van"))) {
      van.entity("counter", "named")
          .write(Json.object().put("command", "increment"))
          .verdict()
          .join();
    }
  }
}
