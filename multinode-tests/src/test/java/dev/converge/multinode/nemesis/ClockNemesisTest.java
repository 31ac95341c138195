package dev.converge.multinode.nemesis;

import dev.converge.multinode.Layout;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.suite.ConvergeTestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Expiry, a lease and an escrow on real processes with the default settings, under {@link
 * WrongClocks}. Consecutive seeds have three, four, five and two nodes.
 */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a loopback address for each node")
class ClockNemesisTest {
  static LongStream seeds() {
    long first = Long.getLong("converge.seed", 1);
    return LongStream.range(first, first + Integer.getInteger("converge.clocks", 1));
  }

  @ParameterizedTest(name = "-Dconverge.seed={0}")
  @MethodSource("seeds")
  void nothingExpiresEarlyALeaseHasOneHolderAndNoSaleIsMissing(long seed) {
    Path output = Layout.outputRoot().resolve("clocks-" + seed);
    List<String> names =
        IntStream.rangeClosed(1, 2 + Math.floorMod(seed, 4)).mapToObj(it -> "node-" + it).toList();
    try (MultiNode group =
            MultiNode.start(
                Layout.of("clocks", names, ConvergeTestNode.class, output)
                    .withConfig(ExpiryLoad.SETTINGS + "test.machine-clock = on")
                    .withProxies());
        Callers callers = new Callers(group, seed);
        HolderLoad holders = new HolderLoad(callers)) {
      SalesLoad sales = new SalesLoad(callers);
      WrongClocks clocks = new WrongClocks(callers, seed);
      ExpiryLoad documents = new ExpiryLoad(callers, clocks::trueTime);
      awaitMore(group, "expiries", documents::expiries);
      awaitMore(group, "handovers", holders::handovers);

      clocks.run();

      // A fast clock may have dated all later events ahead, so only the earlier ones must expire.
      group.await("an expiry after an idle time", AccountLoad.LIMIT, documents::hasIdleExpiry);
      awaitMore(group, "handovers", holders::handovers);
      awaitMore(group, "sales", sales::sales);
      callers.stop();
      holders.check();
      sales.check();
      documents.check();
    }
  }

  private static void awaitMore(MultiNode group, String what, IntSupplier count) {
    int before = count.getAsInt();
    group.await("further " + what, AccountLoad.LIMIT, () -> count.getAsInt() >= before + 2);
  }
}
