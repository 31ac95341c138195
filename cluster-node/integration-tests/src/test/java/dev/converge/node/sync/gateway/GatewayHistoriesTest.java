package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.client.internal.value.Moment;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.history.ConflictFormat;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.pekko.Choice;
import dev.converge.pekko.OpenConflict;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.partition.PartitionLayout;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random histories of devices at the gateway itself, over simulated nodes and a network that loses,
 * doubles and delays. Some also narrow scopes, put back the files of all nodes, or send each
 * request to another gateway. With four partitions, nodes also close and reopen them. {@code
 * -Dconverge.seed=N} plays one again, {@code -Dconverge.histories=N} as many. What can happen to a
 * device alone is in {@code DeviceHistoriesTest}.
 */
class GatewayHistoriesTest {
  private static final int HISTORIES =
      Integer.getInteger(
          "converge.histories",
          Boolean.getBoolean("tests.quick") ? 100 : Boolean.getBoolean("tests.full") ? 1500 : 500);
  private static final long FIRST = 20_261_220_000_000L;
  static final ConflictFormat NO_CONFLICTS =
      new ConflictFormat() {
        @Override
        public String name(String type, String id, Dot event) {
          throw new AssertionError("tags do not escalate");
        }

        @Override
        public Dot event(String name) {
          throw new AssertionError("nothing is to be decided");
        }

        @Override
        public <C, E> Choice<C> choice(
            HostedType<C, E, ?> type, JsonNode choose, OpenConflict<E> conflict) {
          throw new AssertionError("nothing is to be decided");
        }
      };

  private static final Principal ANYBODY = Principal.anybody(Role.WRITE);
  private static final Principal NORTH = Caller.user("", Role.WRITE, "tags:north/");
  private static final boolean TRACED = Boolean.getBoolean("converge.trace");

  private static final List<EntityName> ENTITIES =
      List.of(
          new EntityName("tags", "north/a"),
          new EntityName("tags", "north/b"),
          new EntityName("tags", "north/c"),
          new EntityName("tags", "south/a"),
          new EntityName("tags", "south/b"));

  @Test
  void each_write_counts_once_and_all_see_the_same() {
    play(PartitionLayout.SINGLE, false, HISTORIES);
  }

  /** The entities are in two of the partitions; a device that wants all needs the others too. */
  @Test
  void each_write_counts_once_across_partitions_that_close_and_reopen() {
    play(new PartitionLayout(4, 1), false, HISTORIES / 3);
  }

  @Test
  void a_batch_counts_once_or_not_at_all_and_loaded_devices_show_it_whole() {
    play(PartitionLayout.SINGLE, true, HISTORIES / 12);
    play(new PartitionLayout(4, 1), true, HISTORIES / 25);
  }

  /** Long polls wait at the gateway here, and the messages of a connection keep their order. */
  @ParameterizedTest
  @EnumSource(names = {"SOCKET", "PUSH"})
  void the_same_holds_over_sockets_with_and_without_push(Carrier carrier) {
    play(carrier, PartitionLayout.SINGLE, false, HISTORIES / 3);
    play(carrier, new PartitionLayout(4, 1), false, HISTORIES / 10);
    play(carrier, PartitionLayout.SINGLE, true, HISTORIES / 25);
  }

  enum Carrier {
    HTTP,
    SOCKET,
    PUSH
  }

  private static void play(PartitionLayout layout, boolean hasBatches, int histories) {
    play(Carrier.HTTP, layout, hasBatches, histories);
  }

  private static void play(
      Carrier carrier, PartitionLayout layout, boolean hasBatches, int histories) {
    Long only = Long.getLong("converge.seed");
    if (only != null) {
      new World(only, carrier, layout, hasBatches).play();
      return;
    }
    LongStream.range(FIRST, FIRST + histories)
        .parallel()
        .forEach(seed -> {
          try {
            new World(seed, carrier, layout, hasBatches).play();
          } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                "replay with -Dconverge.seed=" + seed + ": " + e.getMessage(), e);
          }
        });
  }

  private record Event(long at, long order, Runnable what) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(at, other.at);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private static final class World implements SimulatedPhone.Network {
    private final Carrier carrier;
    private final Map<String, Socket> sockets = new HashMap<>();
    private final Random random;
    private final SyncMetrics metrics = new SyncMetrics(new PrometheusRegistry());
    private final PartitionLayout layout;
    private final List<SimulatedHost> nodes = new ArrayList<>();
    private final List<Gateway> gateways = new ArrayList<>();
    private final List<SimulatedPhone> phones = new ArrayList<>();
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final Map<String, Integer> links = new HashMap<>();
    private final Map<String, String> sessions = new HashMap<>();
    private final Map<SimulatedPhone, Long> wakes = new HashMap<>();
    private final SimulatedLinks peers = new SimulatedLinks();
    private final Set<String> narrowed = new HashSet<>();
    private final Set<String> everNarrowed = new HashSet<>();

    /** Whether each request goes to the next gateway, as behind a round-robin balancer. */
    private final boolean isBalanced;

    /** Whether scopes change and nodes are restored, so that devices have to discard states. */
    private final boolean isEventful;

    /** The number of rows in each node's last copy of its files. */
    private final Map<SimulatedNode, Integer> copies = new HashMap<>();

    private final boolean hasBatches;

    /** The tags of each batch, with their entities. */
    private final List<Map<String, EntityName>> batches = new ArrayList<>();

    /** The entities that each phone had when it was last loaded, until it begins to load again. */
    private final Map<SimulatedPhone, List<EntityName>> loaded = new HashMap<>();

    private boolean wasPutBack;
    private int requests;
    private double trouble;
    private long order;
    private long now = 1_000_000;

    World(long seed, Carrier carrier, PartitionLayout layout, boolean hasBatches) {
      this.carrier = carrier;
      this.hasBatches = hasBatches;
      this.layout = layout;
      random = new Random(seed);
      trouble = random.nextDouble() * 0.4;
      isBalanced = random.nextInt(3) == 0;
      isEventful = random.nextBoolean();
      peers.isPartitioned = () -> happens(trouble);
      Map<Integer, List<SimulatedNode>> replicas = new HashMap<>();
      for (int i = 1; i <= 1 + random.nextInt(3); i++) {
        long skew = random.nextInt(100);
        SimulatedHost node = SimulatedHost.of("node-" + i, layout, () -> now + skew, replicas);
        nodes.add(node);
        gateways.add(gateway(node));
      }
      for (int i = 0; i <= random.nextInt(3); i++) {
        phones.add(new SimulatedPhone("phone-" + i, this, now, 0, null));
        want(phones.get(i));
        wake(phones.get(i));
      }
    }

    private Gateway gateway(SimulatedHost node) {
      for (SimulatedNode partition : node.partitions) {
        partition.restart();
        partition.commitIsSlow = () -> happens(trouble / 2);
        partition.readGate =
            () ->
                happens(trouble)
                    ? CompletableFuture.failedFuture(new ReadDeferredException())
                    : CompletableFuture.allOf();
      }
      return new Gateway(
          node.name(),
          node,
          List.of(new TagsType()),
          Limits.DEFAULT,
          NO_CONFLICTS,
          metrics,
          new ResponseLimits(
              Duration.ZERO,
              1 + random.nextInt(50),
              1 + random.nextInt(4),
              Duration.ofDays(1),
              Duration.ZERO),
          EdgeConfig.DEFAULT,
          new GatewayMemory(MemoryBudget.ofHeap()),
          peers.connect(node.name()),
          Runnable::run);
    }

    private void want(SimulatedPhone phone) {
      String prefix = List.of("", "north/", "south/", "north/b").get(random.nextInt(4));
      phone.take(
          random.nextBoolean()
              ? new Input.WantAll(new EntityRange("tags", prefix))
              : new Input.Want(Set.of(any())));
    }

    private EntityName any() {
      return ENTITIES.get(random.nextInt(ENTITIES.size()));
    }

    @Override
    public Set<String> capabilities() {
      Set<String> can = new HashSet<>(SimulatedPhone.Network.super.capabilities());
      if (carrier == Carrier.PUSH) {
        can.add(Capabilities.PUSH);
      }
      return can;
    }

    @Override
    public Moment now(long started) {
      return new Moment(now, now - started, random.nextDouble());
    }

    private void later(long delay, Runnable what) {
      events.add(new Event(now + delay, order++, what));
    }

    private void run(long until) {
      while (!events.isEmpty() && events.peek().at() <= until) {
        Event event = events.poll();
        now = event.at();
        event.what().run();
      }
      now = until;
    }

    private boolean happens(double chance) {
      return random.nextDouble() < chance;
    }

    private void wake(SimulatedPhone phone) {
      long at = now + Math.min(phone.sleeps(), 60_000);
      Long planned = wakes.get(phone);
      if (planned != null && planned <= at) {
        return;
      }
      wakes.put(phone, at);
      later(
          at - now,
          () -> {
            if (wakes.remove(phone, at)) {
              to(phone, new Input.Wake(false));
            }
          });
    }

    /** Unless the process has ended that it is for. */
    private void to(SimulatedPhone phone, Input input) {
      if (input instanceof Input.Received received
          && received.frames().stream().anyMatch(World::beginsToLoad)) {
        loaded.remove(phone);
      }
      if (phones.contains(phone)) {
        phone.take(input);
        check(phone);
        wake(phone);
      }
    }

    private static String link(SimulatedPhone phone, long link) {
      return phone.name + "/" + phone.state().self().run() + "/" + link;
    }

    @Override
    public void open(SimulatedPhone phone, long link, long gateway) {
      links.put(link(phone, link), (int) (gateway % gateways.size()));
      later(
          random.nextInt(100),
          () ->
              to(
                  phone,
                  happens(trouble / 2)
                      ? new Input.Lost(link, "no route", 0)
                      : new Input.Opened(link, carrier != Carrier.HTTP, false)));
    }

    @Override
    public void send(SimulatedPhone phone, long link, List<Frame> message) {
      String name = link(phone, link);
      if (carrier != Carrier.HTTP) {
        sockets.computeIfAbsent(name, first -> new Socket(phone, link)).send(message);
        return;
      }
      long wait = 0;
      if (message.get(0) instanceof Frame.Got got) {
        wait = random.nextLong(got.delay() + 1); // passes here and not at the gateway
      }
      List<Frame> sent = message.stream().map(World::atOnce).toList();
      byte[] bytes = FrameCodec.write(sent);
      travel(
          wait,
          () -> {
            List<Frame> frames = post(phone, name, bytes, 4);
            if (TRACED) {
              System.out.println(now + " " + name + " " + sent + " -> " + frames);
            }
            travel(0, () -> receive(phone, link, frames));
          });
      if (happens(trouble / 4)) {
        later(random.nextInt(2_000), () -> to(phone, new Input.Lost(link, "cut", 0)));
      }
    }

    /** A transport uses the session of the welcome that the device gets, not that of a copy. */
    private void receive(SimulatedPhone phone, long link, List<Frame> frames) {
      for (Frame frame : frames) {
        if (frame instanceof Frame.Welcome welcome) {
          sessions.putIfAbsent(link(phone, link), welcome.sync());
        }
      }
      to(phone, new Input.Received(link, frames));
    }

    /**
     * A connection that delays messages, and breaks when its gateway or the token's scopes change.
     */
    private final class Socket {
      private final SimulatedPhone phone;
      private final long number;
      private final Gateway gateway;
      private final boolean isNarrowed;
      private final SyncLink link;
      private long upAt;
      private long downAt;
      private boolean isBroken;

      Socket(SimulatedPhone phone, long number) {
        this.phone = phone;
        this.number = number;
        this.gateway = gateways.get(links.get(link(phone, number)));
        this.isNarrowed = narrowed.contains(phone.name);
        this.link = gateway.link(Optional.empty(), isNarrowed ? NORTH : ANYBODY, "websocket");
      }

      void send(List<Frame> message) {
        upAt =
            carry(
                upAt,
                () -> {
                  SyncLink.Responses all = link.request(FrameCodec.write(message), () -> {});
                  deliver(all.first(), all);
                });
      }

      private void deliver(CompletionStage<byte[]> response, SyncLink.Responses all) {
        response.thenAccept(bytes -> {
          downAt =
              carry(
                  downAt,
                  () ->
                      to(
                          phone,
                          new Input.Received(number, FrameCodec.read(bytes, Limits.DEFAULT))));
          carry(
              now,
              () ->
                  Optional.ofNullable(all.next(bytes.length))
                      .ifPresent(next -> deliver(next, all)));
        });
      }

      private long carry(long notBefore, Runnable arrival) {
        long at = Math.max(notBefore, now + random.nextInt(happens(trouble / 2) ? 5_000 : 50));
        later(
            at - now,
            () -> {
              isBroken |=
                  happens(trouble / 10)
                      || !gateways.contains(gateway)
                      || isNarrowed != narrowed.contains(phone.name);
              if (isBroken) {
                link.close();
                to(phone, new Input.Lost(number, "cut", 0));
              } else {
                arrival.run();
              }
            });
        return at;
      }
    }

    /** Posts a message as the HTTP transports do. */
    private List<Frame> post(SimulatedPhone phone, String link, byte[] message, int repetitions) {
      int node = isBalanced ? requests++ % gateways.size() : links.getOrDefault(link, 0);
      if (hasBatches && trouble > 0 && batches.size() < 60 && happens(0.2)) {
        applicationBatch(nodes.get(node)); // often between two pages
      }
      Principal who = narrowed.contains(phone.name) ? NORTH : ANYBODY;
      CompletableFuture<byte[]> answer =
          gateways
              .get(node)
              .respond(Optional.ofNullable(sessions.get(link)), who, message)
              .toCompletableFuture();
      assertThat(answer).as("nothing is to be waited for").isCompleted();
      List<Frame> frames = FrameCodec.read(answer.join(), Limits.DEFAULT);
      return repetitions > 0 && frames.equals(List.of(Sessions.ELSEWHERE))
          ? post(phone, link, message, repetitions - 1)
          : frames;
    }

    private static boolean beginsToLoad(Frame frame) {
      return frame instanceof Frame.Reset
          || (frame instanceof Frame.Changes changes && changes.more())
          || (frame instanceof Frame.Welcome welcome && !welcome.denied().isEmpty());
    }

    private void applicationBatch(SimulatedHost node) {
      String name = "batch-" + batches.size();
      batches.add(Map.of(name + ".0", ENTITIES.get(0), name + ".1", ENTITIES.get(2)));
      node.partitionOf("north/")
          .writeBatch(
              new TreeMap<>(Map.of(name + ".0", "tags|north/a", name + ".1", "tags|north/c")));
    }

    private static Frame atOnce(Frame frame) {
      return frame instanceof Frame.Got got
          ? new Frame.Got(got.ask(), got.from(), got.behind(), 0, 0, got.digest())
          : frame;
    }

    /** Once, never, or twice; soon or late. */
    private void travel(long wait, Runnable what) {
      int times = happens(trouble / 2) ? 0 : happens(trouble / 2) ? 2 : 1;
      for (int i = 0; i < times; i++) {
        later(wait + (happens(trouble / 2) ? random.nextInt(40_000) : random.nextInt(50)), what);
      }
    }

    void play() {
      int steps = 5 + random.nextInt(30);
      for (int i = 0; i < steps; i++) {
        run(now + (random.nextBoolean() ? random.nextInt(200) : random.nextInt(20_000)));
        int which = random.nextInt(phones.size());
        int node = random.nextInt(nodes.size());
        if (layout.isPartitioned()) {
          closeOrReopen(node);
        }
        if (hasBatches && random.nextBoolean()) {
          // Often enough to arrive between the pages of a list, and between a write and its states.
          for (int burst = random.nextInt(6); burst >= 0; burst--) {
            batch(phones.get(random.nextInt(phones.size())));
            run(now + random.nextInt(150));
          }
        }
        switch (random.nextInt(isEventful ? 15 : 12)) {
          case 0 -> {
            SimulatedPhone old = phones.get(which);
            phones.set(which, new SimulatedPhone(old.name, this, now, i + 1, old));
            wake(phones.get(which));
          }
          case 1 -> gateways.set(node, gateway(nodes.get(node)));
          case 2 -> {
            want(phones.get(which));
            wake(phones.get(which));
          }
          case 3, 4, 5 -> {
            SimulatedHost other = nodes.get(random.nextInt(nodes.size()));
            nodes.get(node).pull(other, random.nextInt(4) == 0 ? 1 : Integer.MAX_VALUE);
          }
          case 12 -> {
            if (!narrowed.remove(phones.get(which).name)) {
              narrowed.add(phones.get(which).name);
              everNarrowed.add(phones.get(which).name);
            }
          }
          case 13 ->
              nodes.stream()
                  .flatMap(each -> each.partitions.stream())
                  .forEach(each -> copies.put(each, each.journal().size()));
          case 14 -> putBackAll();
          default -> {
            String command =
                List.of("add", "add", "add", "picky", "nothing", "malformed")
                    .get(random.nextInt(6));
            phones.get(which).write(any(), command, phones.get(which).name + ":" + i);
            check(phones.get(which));
            wake(phones.get(which));
          }
        }
      }
      trouble = 0;
      for (int i = 0; i < nodes.size(); i++) {
        nodes.get(i).reopenAll(gateways.get(i));
      }
      for (int round = 0; round < 300; round++) {
        run(now + 1_000);
        nodes.forEach(to -> nodes.forEach(from -> to.pull(from, Integer.MAX_VALUE)));
      }
      phones.forEach(this::checkEnd);
      Map<EntityName, List<String>> stored = new TreeMap<>();
      ENTITIES.forEach(it ->
          stored.put(it, nodes.get(0).partitionOf(it.id()).replica("tags|" + it.id()).state()));
      assertWhole(stored, "the cluster");
      sockets.values().forEach(socket -> socket.link.close());
    }

    private void batch(SimulatedPhone phone) {
      Map<EntityName, String> commands = new TreeMap<>();
      // With partitions, some of them span two keys and are refused.
      String prefix = List.of("north/", "north/", "south/", "").get(random.nextInt(4));
      while (commands.size() < 2 || happens(0.3)) {
        EntityName entity = any();
        if (entity.id().startsWith(prefix)) {
          commands.put(
              entity,
              happens(0.8)
                  ? "add"
                  : List.of("picky", "nothing", "malformed").get(random.nextInt(3)));
        }
      }
      batches.add(phone.batch(commands, "batch-" + batches.size()));
      check(phone);
      wake(phone);
    }

    /**
     * A loaded phone shows all the parts of a batch that it wants and may read, or none. A state
     * that it cannot accept must not change that.
     */
    private void checkBatches(SimulatedPhone phone) {
      if (batches.isEmpty()) {
        return;
      }
      if (phone.state().isLoaded()) {
        loaded.put(phone, ENTITIES.stream().filter(phone.state()::isFetched).toList());
      }
      Map<EntityName, List<String>> views = new TreeMap<>();
      loaded
          .getOrDefault(phone, List.of())
          .forEach(entity -> views.put(entity, phone.view(entity)));
      assertWhole(views, phone.name);
    }

    private void assertWhole(Map<EntityName, List<String>> states, String where) {
      for (Map<String, EntityName> batch : batches) {
        Set<Boolean> isShown = new HashSet<>();
        batch.forEach((tag, entity) -> {
          if (states.containsKey(entity)) {
            isShown.add(states.get(entity).contains(tag));
          }
        });
        if (isShown.size() > 1) {
          throw new AssertionError(
              "%s has part of %s at %s: %s".formatted(where, batch, now, states));
        }
      }
    }

    private void closeOrReopen(int node) {
      if (happens(0.15)) {
        nodes.get(node).close(layout.partitionOf(any().id()));
      } else if (happens(0.5)) {
        nodes.get(node).reopenAll(gateways.get(node));
      }
    }

    /**
     * Restarts all nodes with their last copies, or empty. That takes longer than clocks differ.
     */
    private void putBackAll() {
      wasPutBack = true;
      gateways.forEach(Gateway::close);
      run(now + 1_000);
      for (int i = 0; i < nodes.size(); i++) {
        nodes.get(i).partitions.forEach(each -> each.putBack(copies.getOrDefault(each, 0)));
        gateways.set(i, gateway(nodes.get(i)));
      }
      if (TRACED) {
        System.out.println(now + " put back");
      }
    }

    /** Own writes are shown once, except while a discarded state has not come back. */
    private void check(SimulatedPhone phone) {
      checkBatches(phone);
      Map<EntityName, List<String>> views = new HashMap<>();
      phone.made.forEach((tag, entity) ->
          assertThat(Collections.frequency(views.computeIfAbsent(entity, phone::view), tag))
              .as("%s shows %s in %s at %s", phone.name, tag, views.get(entity), now)
              .isBetween(wasPutBack || wasDenied(phone, entity) ? 0 : 1, 1));
    }

    private boolean wasDenied(SimulatedPhone phone, EntityName entity) {
      return everNarrowed.contains(phone.name) && entity.id().startsWith("south/");
    }

    private void checkEnd(SimulatedPhone phone) {
      DeviceState state = phone.state();
      assertThat(state.queue().open()).as("%s is through", phone.name).isEmpty();
      assertThat(state.isLoaded() || narrowed.contains(phone.name))
          .as("%s is loaded", phone.name)
          .isTrue();
      for (EntityName entity : ENTITIES) {
        List<String> all =
            nodes.get(0).partitionOf(entity.id()).replica("tags|" + entity.id()).state();
        // A device deletes its safe writes to a denied entity, and so cannot send them again.
        int least = wasPutBack && wasDenied(phone, entity) ? 0 : 1;
        phone.made.forEach((tag, where) ->
            assertThat(Collections.frequency(all, tag))
                .as("%s in %s", tag, entity)
                .isBetween(where.equals(entity) ? least : 0, where.equals(entity) ? 1 : 0));
        phone.refused.forEach(tag -> assertThat(all).as("refused writes").doesNotContain(tag));
        if (narrowed.contains(phone.name) && entity.id().startsWith("south/")) {
          assertThat(phone.view(entity)).as("denied %s at %s", entity, phone.name).isEmpty();
        } else if (state.entities().get(entity) != null || state.isInRange(entity)) {
          assertThat(phone.view(entity)).as("%s at %s", entity, phone.name).isEqualTo(all);
          assertThat(all.isEmpty() || state.isFinal(entity)).as("%s is final", entity).isTrue();
        }
      }
    }
  }
}
