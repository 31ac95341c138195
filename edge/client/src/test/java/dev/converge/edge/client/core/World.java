package dev.converge.edge.client.core;

import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.client.internal.store.MemoryStore;
import dev.converge.edge.client.internal.value.TrackedEntity;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;

/** Phones and gateways, the time, and what lies between them. */
final class World {
  private record Event(long at, long order, Runnable what) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(at, other.at);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private static final boolean TRACED = Boolean.getBoolean("converge.trace");

  static final List<EntityName> ENTITIES =
      List.of(new EntityName("note", "a"), new EntityName("note", "b"));

  final Random random;
  final List<ModelDevice> devices = new ArrayList<>();
  private final ModelCluster cluster;
  private final List<ModelNode> nodes;
  private final Map<ModelDevice, Deque<Long>> attempts = new HashMap<>();

  /** The entities that each device has been denied at some time. */
  private final Map<ModelDevice, Set<EntityName>> everDenied = new HashMap<>();

  /** Whether a load balancer gives each request to the next node. */
  private final boolean isRoundRobin;

  /**
   * Whether operators, suspends and full disks play a part. Histories without them have more
   * refusals, whose races would otherwise be too rare.
   */
  private final boolean hasOperators;

  private int requests;
  private final List<ModelGateway> gateways = new ArrayList<>();
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final Map<ModelDevice, MemoryStore> backups = new HashMap<>();
  private final Map<ModelDevice, Long> wakes = new HashMap<>();
  private long order;
  private int tags;

  /**
   * What may be refused, the answer lost, and be taken later, behind what was made on top of it.
   */
  private final Set<String> picky = new HashSet<>();

  /** Chance of a message to be lost, doubled, late, or to take the connection with it. */
  private double trouble;

  long now = 1_000_000;

  World(long seed, Set<Fault> faults) {
    random = new Random(seed);
    trouble = random.nextDouble() * 0.4;
    cluster = new ModelCluster();
    nodes = cluster.nodes;
    hasOperators =
        faults.isEmpty()
            ? random.nextInt(3) > 0
            : faults.contains(Fault.GATEWAY_HIDES_RESTORES)
                || faults.contains(Fault.GATEWAY_IGNORES_DIGESTS);
    isRoundRobin = hasOperators && random.nextInt(3) == 0;
    int size = 1 + random.nextInt(3);
    for (int i = 1; i <= size; i++) {
      nodes.add(new ModelNode("node-" + i, random.nextInt(100)));
    }
    nodes.forEach(node -> gateways.add(new ModelGateway(node, cluster, faults)));
    for (int i = 1; i <= 1 + random.nextInt(3); i++) {
      ModelDevice device = new ModelDevice("phone-" + i, this, faults);
      device.wallLead = random.nextInt(3) == 0 ? random.nextLong(-now, 40_000_000_000L) : 0;
      devices.add(device);
      wake(device);
    }
  }

  /** With {@code -Dconverge.trace}: what happens. */
  private void trace(Supplier<String> what) {
    if (TRACED) {
      System.out.println(now + " " + what.get());
    }
  }

  void later(long delay, Runnable what) {
    events.add(new Event(now + delay, order++, what));
  }

  private boolean run(long until) {
    while (!events.isEmpty() && events.peek().at() <= until) {
      Event event = events.poll();
      now = event.at();
      event.what().run();
    }
    return events.isEmpty();
  }

  void wake(ModelDevice device) {
    long at = device.state.wakeAt();
    if (at == DeviceState.NEVER) {
      return;
    }
    long delay = Math.max(0, at - device.now().steady());
    Long planned = wakes.get(device);
    if (planned == null || planned > now + delay || planned < now) {
      wakes.put(device, now + delay);
      later(
          delay,
          () -> {
            wakes.remove(device);
            device.take(new Input.Wake(false));
          });
    }
  }

  void open(ModelDevice device, long link, long gateway) {
    String session = device.name + "/" + device.state.self().run() + "/" + link;
    count(device);
    links.put(session, gateways.get((int) (gateway % gateways.size())));
    if (!happens(trouble / 2)) {
      later(random.nextInt(100), () -> to(device, session, new Input.Opened(link)));
    } else if (random.nextBoolean()) {
      later(random.nextInt(5_000), () -> to(device, session, new Input.Lost(link, "no route", 0)));
    }
  }

  /** Fails if a device retries without a pause. */
  private void count(ModelDevice device) {
    Deque<Long> recent = attempts.computeIfAbsent(device, same -> new ArrayDeque<>());
    recent.add(now);
    recent.removeIf(at -> at < now - 10_000);
    require(recent.size() <= 100, device, "has made 100 attempts in ten seconds");
  }

  private final Map<String, ModelGateway> links = new HashMap<>();

  /** How many messages a connection carries, and has carried. */
  private int most = Integer.MAX_VALUE;

  private final Map<String, Integer> carried = new HashMap<>();

  /** Unless the process that began the session has ended. */
  private void to(ModelDevice device, String session, Input input) {
    if (session.startsWith(device.name + "/" + device.state.self().run() + "/")) {
      device.take(input);
    }
  }

  void send(ModelDevice device, long link, List<Frame> message) {
    String session = device.name + "/" + device.state.self().run() + "/" + link;
    long wait = message.get(0) instanceof Frame.Got got ? random.nextLong(got.delay() + 1) : 0;
    ModelGateway gateway = links.get(session);
    if (gateway == null) {
      throw new AssertionError("sends over a connection that was not opened");
    }
    if (carried.merge(session, 1, Integer::sum) > most) {
      later(1, () -> to(device, session, new Input.Lost(link, "worn out", 0)));
      return;
    }
    count(device);
    // Another node forwards the request to the session's, unless it cannot reach that one.
    ModelGateway entry = isRoundRobin ? gateways.get(requests++ % gateways.size()) : gateway;
    boolean isHello = message.get(0) instanceof Frame.Hello;
    if (isHello) {
      links.put(session, entry);
    }
    ModelGateway server = isHello || happens(trouble) ? entry : gateway;
    travel(
        wait + (server == entry ? 0 : random.nextInt(100)),
        () -> {
          List<Frame> answer = server.take(session, message, now);
          trace(() -> session + " " + server.node.id + " " + message + " -> " + answer);
          travel(0, () -> to(device, session, new Input.Received(link, answer)));
        });
    if (happens(trouble / 4)) {
      later(random.nextInt(2_000), () -> to(device, session, new Input.Lost(link, "cut", 0)));
    }
  }

  /** Once, never, or twice; soon or late. */
  private void travel(long wait, Runnable what) {
    int times = happens(trouble / 2) ? 0 : happens(trouble / 2) ? 2 : 1;
    for (int i = 0; i < times; i++) {
      long late = happens(trouble / 2) ? random.nextInt(40_000) : random.nextInt(50);
      later(wait + late, what);
    }
  }

  private boolean happens(double chance) {
    return random.nextDouble() < chance;
  }

  /** Everything that can go wrong, for some minutes; then nothing does any more. */
  void live() {
    int steps = 5 + random.nextInt(30);
    for (int i = 0; i < steps; i++) {
      run(now + (random.nextBoolean() ? random.nextInt(200) : random.nextInt(20_000)));
      ModelDevice device = devices.get(random.nextInt(devices.size()));
      switch (random.nextInt(hasOperators ? 20 : 16)) {
        case 0 -> device.killAfter = random.nextInt(6);
        case 1 -> device.restart();
        case 2 -> later(random.nextInt(3_000), () -> backups.put(device, device.store.copy()));
        case 3 -> {
          MemoryStore backup = backups.get(device);
          if (backup != null) {
            device.putBack(backup);
          }
        }
        case 4 -> gateways.get(random.nextInt(gateways.size())).restart();
        case 5 -> device.wallLead = random.nextLong(-now, 40_000_000_000L);
        case 6, 7, 8 -> {
          ModelNode to = nodes.get(random.nextInt(nodes.size()));
          ModelNode from = nodes.get(random.nextInt(nodes.size()));
          to.pull(from, random.nextInt(4) == 0 ? 1 : Integer.MAX_VALUE, now);
        }
        case 16, 17 -> troubleDevice(device);
        case 18, 19 -> operate(device);
        default -> {
          int kind = random.nextInt(hasOperators ? 8 : 4);
          String tag = device.name + ":" + ++tags;
          if (kind == 1) {
            picky.add(tag);
          }
          device.write(
              ENTITIES.get(random.nextInt(ENTITIES.size())),
              tag,
              kind == 0 ? "nothing" : kind == 1 ? "picky" : happens(0.02) ? "poison" : "add");
        }
      }
    }
    trouble = 0;
    for (ModelDevice device : devices) {
      device.killAfter = -1;
      device.isDiskFull = false;
    }
    cluster.omitsNextState = false;
    if (cluster.typeVersion > 1 || devices.stream().anyMatch(device -> device.typeVersion > 1)) {
      upgradeNodes();
      devices.forEach(this::upgrade);
    }
    settle();
    if (cluster.hasOmitted) {
      devices.forEach(ModelDevice::restart); // which sends a digest sooner than after an hour
      settle();
    }
    if (devices.stream().filter(ModelDevice::retryRolledBack).count() > 0) {
      settle();
    }
  }

  private void troubleDevice(ModelDevice device) {
    switch (random.nextInt(4)) {
      case 0, 1 -> {
        long millis = 1L + random.nextInt(60_000);
        device.suspend(millis);
        device.wallLead -= random.nextBoolean() ? millis : 0; // then only a gateway can tell
        run(now + millis);
      }
      case 2 -> device.isDiskFull = !device.isDiskFull;
      default -> upgrade(device);
    }
  }

  private void upgrade(ModelDevice device) {
    if (device.typeVersion == 1) {
      device.typeVersion = 2;
      device.restart();
    }
  }

  private void upgradeNodes() {
    if (cluster.typeVersion == 1) {
      cluster.typeVersion = 2;
      endSessions();
    }
  }

  private void endSessions() {
    cluster.endedSessions.addAll(links.keySet());
    gateways.forEach(ModelGateway::restart);
  }

  /** An operator changes something at the cluster. */
  private void operate(ModelDevice device) {
    int what = random.nextInt(8);
    if (what == 0) {
      upgradeNodes();

    } else if (what <= 2) {
      EntityName entity = ENTITIES.get(random.nextInt(ENTITIES.size()));
      if (cluster.denied.remove(device.name) == null) {
        cluster.denied.put(device.name, entity);
        everDenied.computeIfAbsent(device, same -> new HashSet<>()).add(entity);
      }
      endSessions();
    } else if (what <= 4) {
      cluster.backUp(nodes.get(random.nextInt(nodes.size())));
    } else if (what <= 6) {
      cluster.restore(random.nextInt(3) == 0);
      endSessions();
    } else {
      cluster.omitsNextState = true;
    }
  }

  private boolean wasDenied(ModelDevice device, EntityName entity) {
    return everDenied.getOrDefault(device, Set.of()).contains(entity);
  }

  /** A device writes a lot, and each of its connections carries a few messages. */
  void wearOut(int writes, int messages) {
    trouble = 0;
    most = messages;
    for (int i = 0; i < writes; i++) {
      devices.get(0).write(ENTITIES.get(i % ENTITIES.size()), "w" + i, "add");
    }
    settle();
  }

  private void settle() {
    for (int round = 0; round < 400 && !isQuiet(); round++) {
      later(1_000, this::gossip);
      run(now + 1_000);
    }
    // Late messages come in, and what is in the states then comes down to everybody.
    for (int round = 0; round < 4; round++) {
      run(now + 45_000);
      gossip();
    }
    run(now + 70_000);
  }

  private void gossip() {
    for (ModelNode to : nodes) {
      nodes.forEach(from -> to.pull(from, Integer.MAX_VALUE, now));
    }
  }

  private boolean isQuiet() {
    return devices.stream().allMatch(device -> device.state.queue().isQuiet());
  }

  /** What holds after each step of a device. */
  void check(ModelDevice device) {
    DeviceState state = device.state;
    if (!state.queue().isQuiet()) {
      long wait = state.wakeAt() - device.now().steady();
      require(wait <= 60_000, device, "has something to do and sleeps for " + wait + " ms");
    }
    for (EntityName entity : ENTITIES) {
      List<String> view = device.view(entity);
      TrackedEntity tracked = state.entities().get(entity);
      boolean isProvisional = tracked != null && tracked.isProvisional();
      for (ModelDevice.Made write : device.made) {
        if (write.entity().equals(entity)) {
          int times = Collections.frequency(view, write.tag());
          boolean isOut = write.isNothing() || device.refused.contains(write.tag());
          boolean mayLack =
              wasDenied(device, entity)
                  || (device.reloaded.contains(entity) && device.forgotten.contains(write.tag()));
          require(
              times == (isOut ? 0 : 1)
                  || (times == 0 && mayLack)
                  || (times == 1 && isProvisional && cluster.rolledBack.contains(write.tag()))
                  || (times == (isOut ? 1 : 2) && device.offered.contains(write.tag())),
              device,
              "shows " + write.tag() + " " + times + " times: " + view);
        }
      }
    }
  }

  private void require(boolean holds, ModelDevice device, String what) {
    if (!holds) {
      throw new AssertionError(
          "at " + now + " " + device.name + " " + what + "; queue " + device.state.queue().open());
    }
  }

  /** What holds in the end: each write once, in its place, and the same everywhere. */
  void checkEnd() {
    for (ModelDevice device : devices) {
      require(device.state.queue().isQuiet(), device, "is not through");
      for (EntityName entity : ENTITIES) {
        List<String> all = nodes.get(0).replica(entity).state();
        for (ModelDevice.Made write : device.made) {
          if (write.entity().equals(entity)) {
            boolean isOut = write.isNothing() || device.refused.contains(write.tag());
            int times = Collections.frequency(all, write.tag());
            boolean isRolledBack = cluster.rolledBack.contains(write.tag());
            boolean hasNoCopy = isRolledBack && device.forgotten.contains(write.tag());
            require(
                times == (isOut ? 0 : 1) || (times == 0 && hasNoCopy),
                device,
                write.tag() + " counts " + times + " times");
            if (!isOut && !isRolledBack) {
              checkPlace(device, write, all);
            }
          }
        }
        for (String tag : device.lost) {
          require(Collections.frequency(all, tag) <= 1, device, tag + " counts twice");
        }
        if (entity.equals(cluster.denied.get(device.name))) {
          EntityState kept = device.store.state(entity);
          require(kept == null || kept.time() == 0, device, "keeps the denied " + entity);
          for (Queued write : device.state.queue().of(entity)) {
            require(
                write.status() != Status.SAFE || device.store.command(write.seq()).isEmpty(),
                device,
                "keeps a command to the denied " + entity);
          }
        } else if (device.state.entities().get(entity) != null) {
          List<String> view = device.view(entity);
          require(view.equals(all), device, "shows " + view + ", the cluster has " + all);
        }
      }
    }
  }

  /** It comes behind all that its author saw, and knows of nothing else. */
  private void checkPlace(ModelDevice device, ModelDevice.Made write, List<String> all) {
    for (String seen : write.seen()) {
      require(
          !all.contains(seen)
              || picky.contains(seen)
              || cluster.rolledBack.contains(seen)
              || all.indexOf(seen) < all.indexOf(write.tag()),
          device,
          write.tag() + " was made from " + seen + " and stands before it: " + all);
    }
    for (ModelNode.Row row : nodes.get(0).journal()) {
      ReplicatedEvent<String> event = row.event();
      if (event.payload().equals(write.tag())) {
        for (String seen : write.seen()) {
          require(
              !all.contains(seen)
                  || picky.contains(seen)
                  || cluster.rolledBack.contains(seen)
                  || nodes.get(0).journal().stream()
                      .anyMatch(other ->
                          other.event().payload().equals(seen)
                              && event.context().contains(other.event().dot())),
              device,
              write.tag() + " does not know of " + seen);
        }
        for (ModelNode.Row other : nodes.get(0).journal()) {
          require(
              !other.entity().equals(row.entity())
                  || !event.context().contains(other.event().dot())
                  || write.seen().contains(other.event().payload())
                  || (other.event().payload().startsWith(device.name + ":")
                      && (wasDenied(device, row.entity())
                          || device.reloaded.contains(row.entity()))),
              device,
              write.tag() + " counts as made with " + other.event().payload() + " known");
        }
      }
    }
  }
}
