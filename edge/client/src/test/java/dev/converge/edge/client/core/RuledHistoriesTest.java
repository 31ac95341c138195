package dev.converge.edge.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.protocol.Frame;
import dev.converge.pekko.SessionToken;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random histories of a device under access rules, with failovers, suspensions, restarts and lost
 * groups. The application never asks for a sync. {@code -Dconverge.seed=N} plays one again, and
 * {@code -Dconverge.histories=N} as many.
 */
class RuledHistoriesTest extends DrivenDevice {
  private static final EntityName HOME = new EntityName("folder", "home-0");
  private static final EntityName GUEST = new EntityName("folder", "guest-0");
  private static final int TICK = 100;

  /** Far below {@link Settings#every}. */
  private static final int PROMPTLY = 3_000;

  private final Deque<Input> arriving = new ArrayDeque<>();

  /** The numbers of the writes that create their entity. */
  private final Set<Long> creations = new HashSet<>();

  private Random random;
  private RuledModel cluster;
  private int gateway;
  private boolean isOnline = true;
  private boolean hasLoaded;
  private Frame.@Nullable Got poll;
  private long pollAt;
  private int ids;

  static LongStream seeds() {
    Long only = Long.getLong("converge.seed");
    int count =
        Integer.getInteger("converge.histories", Boolean.getBoolean("tests.quick") ? 6 : 60);
    return only != null ? LongStream.of(only) : LongStream.rangeClosed(1, count);
  }

  @ParameterizedTest(name = "-Dconverge.seed={0}")
  @MethodSource("seeds")
  void aDeviceBecomesCurrentByItselfWithoutFragmentsOrWrongRefusals(long seed) {
    random = new Random(seed * 7_919);
    cluster = new RuledModel(seed % 2 == 0);
    cluster.replicate(time);
    List.of(HOME, GUEST, new EntityName("card", "guest-0/0"))
        .forEach(it -> cluster.add(1, it, null));
    List.of("folder", "card").forEach(type -> take(new Input.WantAll(new EntityRange(type, ""))));
    pass(PROMPTLY);
    hasLoaded = true;
    for (int round = 0; round < 3; round++) {
      gateway = 0;
      cluster.isIsolated = random.nextBoolean();
      disconnect();
      for (int step = 0; step < 25; step++) {
        act();
        pass(List.of(0, 0, 100, 300, 2_000).get(random.nextInt(5)));
      }
      isOnline = true;
      cluster.isIsolated = false;
      pass(70_000 + random.nextInt(30_000));
      assertThat(state.queue().open()).as("unfinished writes").isEmpty();
      for (int change = 0; change < 3; change++) {
        toggleGuest();
        pass(PROMPTLY);
        checkCurrent();
        cluster.add(1, HOME, null);
        pass(PROMPTLY);
        checkCurrent();
      }
    }
  }

  private void act() {
    List<EntityName> rows = rows();
    EntityName row = rows.get(random.nextInt(rows.size()));
    EntityName newCard = new EntityName("card", row.id().split("/")[0] + "/" + ++ids);
    EntityName newFolder = new EntityName("folder", "home-" + ids);
    switch (random.nextInt(13)) {
      case 0, 1 -> create(newFolder);
      case 2, 3 -> create(newCard);
      case 4, 5 -> change(row);
      // An old gateway cannot wait for what another user has written.
      case 6 -> cluster.add(cluster.isOld ? 1 : random.nextInt(3), newFolder, null);
      case 7 -> toggleGuest();
      case 8 -> {
        cluster.isSuspended = cluster.isIsolated;
        cluster.isIsolated = true;
      }
      case 9, 12 -> {
        // Nor for what a majority has stored.
        gateway = cluster.isOld && cluster.isIsolated ? 1 : random.nextInt(3);
        create(newCard);
        disconnect();
      }
      case 10 -> {
        isOnline = !isOnline;
        disconnect();
      }
      default -> {
        disconnect();
        state = start("r" + ids + "x");
      }
    }
  }

  private void create(EntityName entity) {
    creations.add(state.nextSeq());
    take(new Input.Command(entity, 1, 128));
  }

  /** Depends on an undecided creation, as the writes of {@code EdgeDocument} do. */
  private void change(EntityName entity) {
    long needs =
        state.queue().of(entity).stream()
            .filter(it -> it.isOnTop() && it.place() == null && creations.contains(it.seq()))
            .mapToLong(Queued::seq)
            .findFirst()
            .orElse(0);
    take(new Input.Command(entity, 1, 128, new Handling(Priority.NORMAL, false, needs)));
  }

  private void toggleGuest() {
    if (!cluster.groups.remove("guest")) {
      cluster.groups.add("guest");
    }
  }

  private void disconnect() {
    sent.clear();
    arriving.clear();
    poll = null;
    take(new Input.Lost(state.link(), "cut", 0));
  }

  private void pass(long millis) {
    for (long end = time + millis; time < end; time += TICK) {
      cluster.replicate(time);
      if (time >= state.wakeAt()) {
        take(new Input.Wake(false));
      }
      if (state.phase() == Phase.CONNECTING) {
        poll = null;
        take(
            isOnline ? new Input.Opened(state.link()) : new Input.Lost(state.link(), "offline", 0));
      }
      serve();
      if (!arriving.isEmpty() && random.nextInt(4) > 0) {
        take(arriving.poll());
        checkShown();
      }
    }
  }

  private void serve() {
    for (Frame frame : sent) {
      if (frame instanceof Frame.Hello hello) {
        respond(List.of(cluster.hello(gateway, hello, "s" + time)));
      } else if (frame instanceof Frame.Write write) {
        respond(cluster.write(write));
      } else if (frame instanceof Frame.Got got && got.delay() == 0) {
        respond(cluster.got(got, false));
      } else {
        poll = (Frame.Got) frame;
        pollAt = time;
      }
    }
    sent.clear();
    List<Frame> changes = poll == null ? null : cluster.got(poll, time < pollAt + poll.delay());
    if (changes != null) {
      poll = null;
      respond(changes);
    }
  }

  private void respond(List<Frame> frames) {
    arriving.add(new Input.Received(state.link(), frames));
  }

  /** Returns the entities that queries list. */
  private List<EntityName> rows() {
    List<EntityName> rows = new ArrayList<>();
    state.entities().forEach((name, tracked) -> rows.add(name));
    rows.removeIf(name -> !state.exists(name));
    rows.sort(null);
    return rows;
  }

  private void checkShown() {
    List<EntityName> rows = rows();
    assertThat(!hasLoaded || rows.contains(HOME)).as("the screen is not emptied").isTrue();
    for (EntityName row : rows) {
      boolean isWhole =
          state.entities().get(row).time() != 0
              || state.queue().of(row).stream()
                  .anyMatch(write -> write.isOnTop() && creations.contains(write.seq()));
      assertThat(isWhole).as("%s is no fragment", row).isTrue();
    }
    assertThat(state.queue().done())
        .as("permitted writes that were refused")
        .noneMatch(
            write -> write.status().isLeft() && RuledModel.team(write.entity()).equals("home"));
  }

  private void checkCurrent() {
    Map<EntityName, SessionToken> shown = new HashMap<>();
    rows().forEach(row -> shown.put(row, state.entities().get(row).seen()));
    assertThat(shown).as("the states of an idle device").isEqualTo(cluster.readable());
  }
}
