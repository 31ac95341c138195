package dev.converge.node.device;

import static dev.converge.node.device.OneGateway.await;
import static dev.converge.node.device.OneGateway.settle;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.core.Settings;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bytes on the TCP connections of a device that shares its documents, and loses no write. */
@Tag("integration")
class SharedWorkBytesTest {
  private static final int NOTES = 20;

  /** What this workload took before gateways reported lost writes. */
  private static final long WITHOUT_REPORTS = 27_635;

  /** The defaults, but a write is sent after 10 ms instead of a second. */
  private static final Settings PROMPT =
      new Settings(
          1_000,
          30_000,
          0.25,
          30_000,
          10,
          25_000,
          10_000,
          500,
          1 << 18,
          5,
          Settings.DEFAULT.keepSynced());

  @Test
  void theReportsOfLostWritesCostOtherDevicesAtMostFivePercent(@TempDir Path folder)
      throws Exception {
    try (OneGateway gateway = new OneGateway(folder);
        ThinLink link = new ThinLink(gateway.port);
        EdgeClient colleague = EdgeClient.open(gateway.device("colleague").settings(PROMPT))) {
      colleague.want("note", "north/");
      settle(colleague);
      for (int day = 0; day < 3; day++) {
        try (EdgeClient phone =
            EdgeClient.open(gateway.device("phone").gateway(link.url()).settings(PROMPT))) {
          phone.want("note", "north/");
          settle(phone);
          takeTurns(phone, colleague, day);
          workApart(phone, colleague, day);
          assertThat(phone.queue().refused()).isEmpty();
        }
      }
      System.out.println("bytes of shared work: " + link.bytes());
      assertThat(link.bytes()).isLessThanOrEqualTo(WITHOUT_REPORTS * 105 / 100);
    }
  }

  /** The colleague replaces each value of the phone, after seeing it. */
  private static void takeTurns(EdgeClient phone, EdgeClient colleague, int day) {
    for (int i = 0; i < NOTES; i++) {
      EdgeDocument own = phone.document("note", "north/" + i);
      EdgeDocument other = colleague.document("note", "north/" + i);
      own.patch(Map.of("title", "Note " + i + " of day " + day, "state", "open"));
      await(() -> hasState(other, "open") && own.view().pending() == 0);
      other.set("state", "done");
      await(() -> hasState(own, "done"));
    }
  }

  /** Both change other fields of the same notes while the phone is offline. */
  private static void workApart(EdgeClient phone, EdgeClient colleague, int day) {
    phone.pause();
    for (int i = 0; i < NOTES; i++) {
      phone.document("note", "north/" + i).set("hours", day + i);
      colleague.document("note", "north/" + i).set("remark", "checked on day " + day);
    }
    settle(colleague);
    settle(phone);
  }

  private static boolean hasState(EdgeDocument note, String state) {
    return note.view().value().at("/fields/state").asText().equals(state);
  }
}
