package dev.converge.edge.client.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.EntityState;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The machine's phases, timers and clock, with the default settings. */
class DeviceTimersTest extends DrivenDevice {
  private static final long DAY = 86_400_000;

  private long pauseAfterLoss() {
    take(new Input.Lost(state.link(), "cut", 0));
    return state.wakeAt() - time;
  }

  private void syncAfter(long millis) {
    time += millis;
    take(new Input.Wake(true));
    states();
  }

  @Test
  void phases_are_told_in_order_and_a_second_trigger_joins_the_sync() {
    hello();
    pauseAfterLoss();
    writeMany(1);
    connect();
    take(new Input.Wake(true));
    answer(name -> Verdict.conflict(name, PLACE, "c1", "a person decides"));
    states();
    take(new Input.Resolved(1, false));
    states();
    assertThat(phases)
        .hasToString(
            "[CONNECTING, HANDSHAKE, OFFLINE, QUEUING, OFFLINE, CONNECTING, HANDSHAKE, SYNCING,"
                + " RESOLVING, SYNCING, FINALIZING, IDLE]");
    assertThat(sent).filteredOn(Frame.Write.class::isInstance).hasSize(1);
  }

  @Test
  void a_write_that_is_sent_again_counts_as_one_conflict() {
    writeMany(1);
    for (int session = 0; session < 2; session++) {
      connect();
      answer(name -> Verdict.conflict(name, PLACE, "c1", "a person decides"));
      pauseAfterLoss();
    }
    assertThat(results.stream().mapToInt(News.Synced::uploaded).sum()).isEqualTo(2);
    assertThat(results.stream().mapToInt(News.Synced::conflicts).sum()).isOne();
  }

  @Test
  void a_sync_is_due_after_thirty_seconds_or_a_second_after_a_write() {
    take(new Input.WantAll(new EntityRange("note", "")));
    connect();
    states();
    assertThat(state.wakeAt()).isEqualTo(time + 30_000);
    writeMany(1);
    time += 400;
    writeMany(1);
    assertThat(state.wakeAt()).isEqualTo(time + 600);
    time += 600;
    take(new Input.Wake(false));
    assertThat(batch()).containsExactly(1L, 2L);
  }

  @Test
  void a_verdict_resets_the_backoff_and_a_connection_does_not() {
    writeMany(1);
    for (long pause : List.of(1_000L, 2_000L, 4_000L)) {
      connect();
      assertThat(pauseAfterLoss()).isEqualTo(pause);
    }
    connect();
    applyAfter(10);
    assertThat(pauseAfterLoss()).isEqualTo(1_000);
  }

  @Test
  void a_write_that_fails_five_times_is_left_to_the_application() {
    writeMany(1);
    connect();
    for (int tries = 0; tries < 5; tries++) {
      assertThat(state.queue().open())
          .extracting(Queued::tries, Queued::at, Queued::lastTry)
          .containsExactly(tuple(tries, 1_000L, time));
      answer(name -> Verdict.again(name, "odd", "try again", 0));
      states();
      time = state.wakeAt();
      take(new Input.Wake(false));
    }
    assertThat(state.queue().done())
        .extracting(Queued::status, Queued::why)
        .containsExactly(tuple(Status.ASKED, "try again"));
  }

  @Test
  void a_safe_write_is_forgotten_after_30_days() {
    writeMany(1);
    connect();
    applyAfter(0);
    hear(new Frame.Verdicts(0, List.of(), List.of(new WriteName("r1", 1))));
    states(EntityState.shown("note", "n0", PLACE, 1, COMMAND));
    syncAfter(30 * DAY);
    assertThat(store.load().writes()).extracting(Queued::status).containsExactly(Status.SAFE);
    syncAfter(1);
    assertThat(store.load().writes()).isEmpty();
  }

  @Test
  void a_handshake_tells_the_last_sync_and_the_backlog_and_resumes_at_the_checkpoint() {
    connect();
    states();
    writeMany(2);
    time += 5_000;
    state = start("r2");
    hello();
    assertThat(last(Frame.Hello.class))
        .extracting(
            Frame.Hello::device, Frame.Hello::lastSync, Frame.Hello::pending, Frame.Hello::oldest)
        .containsExactly("phone", 1_000L, 2, 5_000L);
    welcome();
    applyAfter(0);
    assertThat(last(Frame.Got.class).from()).isEqualTo(PLACE);
  }

  @Test
  void times_of_unsent_writes_are_corrected_by_the_gateways_clock() {
    clockError = 900 * DAY;
    writeMany(1);
    clockError = 365 * DAY;
    writeMany(1);
    time = 2_000;
    state = start("r2");
    clockError = 7 * DAY;
    writeMany(1);
    clockError = 365 * DAY;
    time = 9_000;
    connect();
    assertThat(last(Frame.Write.class).items())
        .extracting(item -> item.how() + " " + item.at())
        .containsExactly("UNKNOWN 9000", "OFFSET 1000", "STEADY 2000");
  }

  private void idleOnSocket() {
    take(new Input.Wake(true));
    take(new Input.Opened(state.link(), true));
    welcome();
    states();
  }

  @Test
  void a_socket_that_dies_silently_is_given_up_after_fifteen_seconds() {
    idleOnSocket();
    long heard = time;
    while (state.phase() != Phase.OFFLINE) {
      wakeWhenDue();
    }
    assertThat(time - heard).isEqualTo(15_000);
    assertThat(state.error()).extracting(SyncError::code).isEqualTo(SyncError.TIMEOUT);
  }

  @Test
  void a_socket_stays_open_while_it_returns_empty_messages_or_bytes_arrive() {
    idleOnSocket();
    wakeWhenDue();
    hear();
    wakeWhenDue();
    for (int i = 0; i < 2; i++) {
      time += 4_000;
      take(new Input.Progress(state.link()));
      take(new Input.Wake(false));
    }
    assertThat(probes).isEqualTo(2);
    assertThat(state.phase()).isEqualTo(Phase.IDLE);
  }
}
