package dev.converge.edge.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The first load of 160 documents of 2 KB at 2 KB/s, in simulated time. */
class SlowDownloadTest extends DrivenDevice {
  private static final EntityRange CARDS = new EntityRange("note", "card-");
  private static final int COUNT = 160;
  private static final int STATE = 2_000;

  /** The bytes of a page beside its states, with the headers of HTTP. */
  private static final int ENVELOPE = 900;

  enum Application {
    SUBSCRIBES_FIRST,
    SUBSCRIBES_DURING_THE_HANDSHAKE,
    OPENS_ANOTHER_ENTITY_MEANWHILE
  }

  @ParameterizedTest
  @EnumSource
  void theFirstDocumentsShowSoonAndEachArrivesOnce(Application application) {
    long start = time;
    if (application == Application.SUBSCRIBES_DURING_THE_HANDSHAKE) {
      hello();
    }
    take(new Input.WantAll(CARDS));
    long bytes = 0;
    while (!state.isLoaded()) {
      if (state.phase() == Phase.IDLE) {
        wakeWhenDue();
      } else if (state.phase() == Phase.CONNECTING) {
        take(new Input.Opened(state.link()));
      } else if (state.phase() == Phase.HANDSHAKE) {
        welcome();
      } else {
        boolean isFirst = store.state(note("card-0")) == null;
        bytes += sendPage(last(Frame.Got.class));
        assertThat(isFirst && time - start > 30_000).as("the first page is late").isFalse();
        if (application == Application.OPENS_ANOTHER_ENTITY_MEANWHILE) {
          take(new Input.Want(Set.of(note("other"))));
        }
      }
    }
    assertThat(store.state(note("card-" + (COUNT - 1)))).isNotNull();
    assertThat(bytes).isLessThanOrEqualTo(COUNT * STATE * 12L / 10);
  }

  @Test
  void aRangeThatIsLeftAndWantedAgainDuringItsListIsListedAgain() {
    take(new Input.WantAll(CARDS));
    connect();
    Frame.Got got = last(Frame.Got.class);
    take(new Input.LeaveAll(CARDS));
    take(new Input.WantAll(CARDS));
    hear(new Frame.Changes(got.ask(), List.of(), PLACE, 0, false));
    assertThat(state.ranges().get(CARDS)).as("is lacking").isTrue();
  }

  /** Returns the bytes of the page. */
  private int sendPage(Frame.Got got) {
    List<EntityState> items = new ArrayList<>();
    got.behind().stream()
        .flatMap(filter -> filter.ids().stream())
        .forEach(id -> items.add(EntityState.shown("note", id, PLACE, 5, COMMAND)));
    int next = got.from() == null || got.from().equals(PLACE) ? 0 : Integer.parseInt(got.from());
    boolean isListed = got.behind().contains(CARDS.filter());
    int size = 0;
    for (; isListed && next < COUNT && size < got.room(); size += STATE) {
      items.add(EntityState.shown("note", "card-" + next++, PLACE, 5, COMMAND));
    }
    for (int left = size + ENVELOPE; left > 0; left -= 1_000) {
      time += 500;
      take(new Input.Progress(state.link()));
      take(new Input.Wake(false));
    }
    boolean hasMore = isListed && next < COUNT;
    hear(new Frame.Changes(got.ask(), items, hasMore ? "" + next : PLACE, 0, hasMore));
    return size + ENVELOPE;
  }
}
