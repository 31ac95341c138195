package dev.converge.multinode.device;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.core.Settings;
import dev.converge.edge.internal.mqtt.Broker;
import java.io.File;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A device that puts numbered items into a cart, in this process or in one of its own. */
final class WritingDevice {
  /** Small messages and short times: there is much to go wrong in a few seconds. */
  private static final Settings QUICK =
      new Settings(100, 1_000, 0.25, 1_000, 20, 1_000, 3_000, 4, 1 << 18, 5, 86_400_000);

  private WritingDevice() {}

  /** Writes of the device "b" wait for the disk, those of others for the operating system. */
  static EdgeClient open(File folder, String name, List<String> gateways) {
    EdgeConfig config =
        EdgeConfig.in(folder)
            .device(name)
            .gateway(gateways.toArray(String[]::new))
            .settings(QUICK)
            .httpOnly(); // faults act on requests
    return EdgeClient.open(name.equals("b") ? config : config.riskingWritesOnPowerLoss());
  }

  static void add(EdgeClient device, String cart, String item) {
    device
        .entity("cart", cart)
        .write(
            JsonNodeFactory.instance
                .objectNode()
                .put("command", "add")
                .put("item", item)
                .put("quantity", 1));
  }

  /** Arguments: folder, name, cart, first and last number, gateways. Says each number it wrote. */
  public static void main(String[] args) {
    List<String> gateways = List.of(args).subList(5, args.length);
    EdgeClient device = open(new File(args[0]), args[1], gateways);
    boolean isOverBroker = Broker.isAddress(gateways.get(0));
    if (isOverBroker) {
      device.entity("cart", args[2]);
      device.sync().join(); // or it would be killed before it has connected
    }
    for (int i = Integer.parseInt(args[3]); i <= Integer.parseInt(args[4]); i++) {
      add(device, args[2], args[1] + "-" + i);
      System.out.println(i);
      if (isOverBroker) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(QUICK.debounce()));
      }
    }
    device.close();
  }
}
