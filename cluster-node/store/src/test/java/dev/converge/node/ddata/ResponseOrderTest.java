package dev.converge.node.ddata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ResponseOrderTest {
  @Test
  void aStalledRequestHoldsUpTheOthersOnlyUntilTheSecondCheck() {
    ResponseOrder order = new ResponseOrder();
    List<String> sent = new ArrayList<>();
    Consumer<Runnable> stalled = order.reserve();
    order.reserve().accept(() -> sent.add("quick"));

    order.releaseIfStalled();
    assertThat(sent).isEmpty();
    order.releaseIfStalled();
    stalled.accept(() -> sent.add("stalled"));
    assertThat(sent).containsExactly("quick", "stalled");
  }
}
