package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.testing.Loopback;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A device in a terminal, without a network. */
class DeviceShellTest {
  @TempDir Path folder;

  private EdgeClient open() {
    EdgeClient device =
        EdgeClient.open(
            EdgeConfig.in(folder.toFile())
                .documents("note")
                .gateway("http://127.0.0.1:" + Loopback.port()));
    device.pause();
    return device;
  }

  private static String say(DeviceShell shell, String line) throws InterruptedException {
    return String.join("\n", shell.answer(line));
  }

  @Test
  void what_is_typed_unplugged_is_there_at_the_next_start() throws Exception {
    try (EdgeClient device = open()) {
      DeviceShell shell = new DeviceShell(device);
      assertThat(say(shell, "unplug")).contains("queued locally");
      assertThat(say(shell, "patch note n1 title=hello from the tunnel n=1 open=true"))
          .contains("\"title\":\"hello from the tunnel\"", "\"n\":1", "\"open\":true", "1 pending");
      assertThat(say(shell, "patch note n1 n=")).doesNotContain("\"n\"");
      assertThat(say(shell, "do counter c {\"command\":\"increment\",\"by\":4}")).contains("4");
      assertThat(say(shell, "sync")).contains("unplugged");
    }
    try (EdgeClient device = open()) {
      DeviceShell shell = new DeviceShell(device);
      assertThat(say(shell, "show")).contains("note/n1", "tunnel", "2 pending", "counter/c");
      assertThat(say(shell, "queue")).contains("3 pending, 0 synced, 0 rejected");
      assertThat(say(shell, "export")).contains("\"command\":\"patch\"");
    }
  }

  @Test
  void a_line_that_makes_no_sense_says_what_would() throws Exception {
    try (EdgeClient device = open()) {
      DeviceShell shell = new DeviceShell(device);
      assertThat(say(shell, "")).isEmpty();
      assertThat(say(shell, "fly")).contains("try help");
      assertThat(say(shell, "help")).contains("patch TYPE ID FIELD=VALUE");
      assertThat(say(shell, "patch note n1")).contains("missing fields");
      assertThat(say(shell, "patch note")).contains("missing fields");
      assertThat(say(shell, "patch note n1 title")).contains("FIELD=VALUE");
      assertThat(say(shell, "patch poem n1 a=1")).contains("is not registered", "note");
      assertThat(say(shell, "do cart ada {\"command\":\"fly\"}")).contains("no command 'fly'");
      assertThat(say(shell, "do cart ada nonsense")).contains("invalid JSON");
      assertThat(say(shell, "want poem")).contains("is not registered", "note");
      assertThat(say(shell, "want note north/")).contains("next sync");
      assertThat(say(shell, "drop")).contains("expected a write number");
      assertThat(say(shell, "drop 7")).contains("not in the queue");
      assertThat(say(shell, "show")).doesNotContain("poem");
    }
  }

  @Test
  void inputEndsWithAFailureIfAWriteDidNotArrive() throws Exception {
    try (EdgeClient device = open()) {
      DeviceShell shell = new DeviceShell(device);
      say(shell, "patch note n title=x");
      assertThatThrownBy(shell::finish)
          .isInstanceOf(CommandFailedException.class)
          .hasMessageContaining("1 writes did not reach the cluster")
          .hasMessageNotContaining("automatically");

      say(shell, "unplug");
      assertThat(shell.finish()).isEmpty();
      say(shell, "patch poem n title=x");
      assertThatThrownBy(shell::finish).hasMessageContaining("1 commands failed");
    }
  }
}
