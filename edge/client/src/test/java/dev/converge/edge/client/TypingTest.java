package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.internal.store.MemoryStore;
import dev.converge.edge.client.internal.view.EngineView;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.entity.internal.builtin.TextType;
import dev.converge.node.json.Json;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Typing online in a text of many runs, with a gateway whose patches overtake its verdicts. */
@Tag("integration")
@Timeout(120)
class TypingTest implements Transport {
  private final EngineView<?, ?, ?>.Stack node = new EngineView<>(new TextType()).stack("t", null);
  private final AtomicInteger reloads = new AtomicInteger();
  private final ScriptedGateway gateway =
      new ScriptedGateway(item -> Verdict.applied(item.name(), apply(item.command())));
  private long events;
  private volatile EntityState sent = NodeStates.text("t", 1, Json.object());

  private synchronized String apply(JsonNode command) {
    assertThat(node.add(command)).isNull();
    return NodeStates.token(++events);
  }

  private void insertElsewhere(int index, String text) {
    apply(
        Json.object()
            .put("command", "splice")
            .put("index", index)
            .put("text", text)
            .put("author", "other"));
  }

  private synchronized EntityState present() {
    return NodeStates.text("t", events, node.value().path("runs"));
  }

  @Override
  public void open(long link, long index, Listener device) {
    gateway.open(
        link,
        index,
        new Listener() {
          @Override
          public void opened(long same) {
            device.opened(same);
          }

          @Override
          public void received(long same, List<Frame> message) {
            if (message.get(0) instanceof Frame.Verdicts verdicts && verdicts.batch() != 0) {
              EntityState next = present();
              List<EntityState> patch = List.of(next.against(sent));
              sent = next;
              device.received(same, List.of(new Frame.Changes(0, patch, "AQA", 0, false)));
            }
            device.received(same, message);
          }

          @Override
          public void lost(long same, String why, long after) {
            device.lost(same, why, after);
          }
        });
  }

  @Override
  public void send(long link, List<Frame> message) {
    if (message.get(0) instanceof Frame.Got got && !got.behind().isEmpty()) {
      reloads.incrementAndGet();
    }
    gateway.send(link, message);
  }

  @Override
  public void close(long link) {}

  @Override
  public void close() {
    gateway.close();
  }

  private void download(EdgeClient phone) {
    sent = present();
    gateway.states = List.of(sent);
    assertThat(phone.sync().join().error()).isNull();
    gateway.states = List.of();
  }

  /** Types one character, and returns the bytes that this allocated. */
  private static long type(EdgeText text, int index) {
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    text.splice(index, 0, "y");
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  @Test
  void an_edit_can_refer_to_a_queued_splice_without_an_author() {
    EdgeConfig config = EdgeConfig.in(new File("unused"));
    try (EdgeClient phone = new EdgeClient(config, new MemoryStore("phone"), this, null)) {
      download(phone);
      phone
          .entity("text", "t")
          .write(Json.object().put("command", "splice").put("index", 0).put("text", "a"));
      phone.text("t").splice(1, 0, "b");
      assertThat(phone.sync().join().error()).isNull();
      assertThat(node.value().path("text").asText()).isEqualTo("ab");
    }
  }

  @Test
  void the_echo_of_a_keystroke_is_neither_decoded_nor_downloaded_whole() {
    Random random = new Random(1);
    for (int i = 0; i < 1_500; i++) {
      insertElsewhere(random.nextInt(i * 3 + 1), "abc");
    }
    EdgeConfig config = EdgeConfig.in(new File("unused"));
    try (EdgeClient phone = new EdgeClient(config, new MemoryStore("phone"), this, null)) {
      EdgeText text = phone.text("t");
      download(phone);
      assertThat(text.text()).hasSize(4_500);
      reloads.set(0);
      long afterEcho = Long.MAX_VALUE;
      for (int i = 0; i < 10; i++) {
        long bytes = type(text, 100 + i);
        afterEcho = i == 0 ? afterEcho : Math.min(afterEcho, bytes);
        assertThat(phone.sync().join().error()).isNull();
      }
      assertThat(reloads).hasValue(0);
      assertThat(text.view().pending()).isZero();

      insertElsewhere(0, "first ");
      download(phone);
      assertThat(type(text, 50)).as("after another author's edit").isGreaterThan(afterEcho * 5);
      assertThat(phone.sync().join().error()).isNull();
      assertThat(text.text()).startsWith("first ").isEqualTo(node.value().path("text").asText());
    }
  }
}
