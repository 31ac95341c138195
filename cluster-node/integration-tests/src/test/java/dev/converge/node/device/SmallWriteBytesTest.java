package dev.converge.node.device;

import static dev.converge.node.device.OneGateway.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.core.Settings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bytes on the TCP connection of a Java device that writes now and then. */
class SmallWriteBytesTest {
  private static final int WRITES = 20;

  /** The defaults, but a write is sent after 10 ms instead of a second. */
  private static final Settings PROMPT =
      new Settings(1_000, 30_000, 0.25, 30_000, 10, 25_000, 10_000, 500, 1 << 18, 5, 86_400_000);

  @Test
  void aSmallWriteOverAnOpenWebSocketCostsAtMost300Bytes(@TempDir Path folder) throws Exception {
    try (OneGateway gateway = new OneGateway(folder);
        ThinLink link = new ThinLink(gateway.port);
        EdgeClient phone =
            EdgeClient.open(gateway.device("phone").gateway(link.url()).settings(PROMPT))) {
      phone.want("note", "north/");
      phone.sync().join();
      // The second sync ends after all messages of the first, which are not the cost of a write.
      phone.sync().join();
      // The next got of each write is counted with the following one, so one more is made.
      List<Long> totals = new ArrayList<>();
      for (int i = 0; i <= WRITES; i++) {
        EdgeDocument note = phone.document("note", "north/" + i);
        totals.add(link.bytes());
        note.patch(Map.of("title", "Note " + i, "done", false, "count", i)).verdict().join();
        await(() -> note.view().pending() == 0 && phone.queue().unsent().isEmpty());
      }
      List<Long> each = new ArrayList<>();
      for (int i = 1; i <= WRITES; i++) {
        each.add(totals.get(i) - totals.get(i - 1));
      }
      System.out.println("bytes of each small write: " + each);
      assertThat((totals.get(WRITES) - totals.get(0)) / WRITES)
          .as("of %s", each)
          .isLessThanOrEqualTo(300);
    }
  }
}
