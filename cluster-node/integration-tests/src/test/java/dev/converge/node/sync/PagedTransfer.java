package dev.converge.node.sync;

import static dev.converge.node.access.RuledDevice.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.node.access.RuledDevice;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** A transfer between two jobs that arrives between the pages of a device's first list. */
public final class PagedTransfer {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private PagedTransfer() {}

  /**
   * Checks that the list shows none of it, and that the next one has it together.
   *
   * @param prefix of jobs that are the only ones of {@code team}, to which both users belong
   */
  public static void run(RuledDevice writer, RuledDevice reader, String prefix, String team)
      throws Exception {
    String opening = "'team':'%s','balance':0".formatted(team);
    assertThat(
            writer.write(
                batch(
                    writer.patch("job", prefix + "a", opening),
                    writer.patch("job", prefix + "b", opening))))
        .extracting(Verdict::is)
        .containsExactly(Verdict.Is.APPLIED, Verdict.Is.APPLIED);
    writer.awaitKeys("job|" + prefix + "a", "job|" + prefix + "b");
    reader.room = 1;
    await()
        .atMost(LIMIT)
        .pollInSameThread()
        .until(() -> reader.poll(0) instanceof Frame.Changes && !reader.held.isEmpty());
    assertThat(reader.held).hasSize(1);

    writer.write(
        batch(
            writer.patch("job", prefix + "a", "'balance':-7"),
            writer.patch("job", prefix + "b", "'balance':7")));

    assertThat(((Frame.Changes) reader.poll(0)).more()).isFalse();
    assertThat(balances(reader)).containsExactly(0, 0);
    reader.room = 100;
    Frame.Changes next = (Frame.Changes) reader.poll(30_000);
    assertThat(next.items()).extracting(EntityState::together).containsExactly(true, true);
    assertThat(balances(reader)).containsExactly(-7, 7);
  }

  private static List<Integer> balances(RuledDevice device) {
    return device.held.values().stream()
        .map(it -> Objects.requireNonNull(it.state()).at("/fields/balance").asInt())
        .toList();
  }
}
