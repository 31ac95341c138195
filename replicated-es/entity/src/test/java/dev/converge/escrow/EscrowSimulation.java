package dev.converge.escrow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.escrow.Bookkeeping;
import dev.converge.entity.internal.escrow.HolderCommand;
import dev.converge.entity.internal.escrow.HolderCommand.Distribute;
import dev.converge.entity.internal.escrow.HolderCommand.Hold;
import dev.converge.entity.internal.escrow.HolderCommand.Settle;
import dev.converge.escrow.EscrowCommand.Acquire;
import dev.converge.escrow.EscrowCommand.Add;
import dev.converge.escrow.EscrowCommand.Close;
import dev.converge.escrow.EscrowCommand.Deliver;
import dev.converge.escrow.EscrowCommand.Reclaim;
import dev.converge.escrow.EscrowCommand.Release;
import dev.converge.escrow.EscrowCommand.Reopen;
import dev.converge.escrow.EscrowCommand.Return;
import dev.converge.escrow.EscrowCommand.ReturnSale;
import dev.converge.escrow.EscrowCommand.SetHome;
import dev.converge.escrow.EscrowCommand.Take;
import dev.converge.escrow.EscrowCommand.Transfer;
import dev.converge.escrow.EscrowCommand.WriteOff;
import dev.converge.pekko.Effect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One history of an escrow whose stock is always nearly gone. The entity and the folds are real.
 * The network, finality, suspension and the devices' queues follow rules 7, 14 and 17 of PROOFS.md.
 */
final class EscrowSimulation {
  private record Request(String name, EscrowCommand command, boolean isKeyed) {}

  /** A device's write, and the commands that the device had seen. */
  private record Write(Request request, Set<String> seen) {}

  private static final class Device {
    final String holder;
    final List<Write> queue = new ArrayList<>();
    EscrowState confirmed = EscrowState.EMPTY;
    Set<String> seen = Set.of();

    Device(String name) {
      this.holder = Escrow.device(name);
    }
  }

  final Map<String, Integer> counts = new TreeMap<>();
  final List<SimulatedNode> nodes;
  private final Random random;
  private final boolean hidesKeys;
  private final boolean reclaims;
  private final List<Device> devices = List.of(new Device("gate-1"), new Device("gate-2"));
  private final Map<SimulatedNode, Integer> sides = new HashMap<>();
  private final Set<String> acknowledged = new HashSet<>();
  private int requests;
  private long now = 1_000;
  private long added;
  private long taken;
  private long writtenOff;
  private long transferred;

  /** The most units that the acknowledged returns may give back. */
  private long returned;

  private final Set<String> returnedSales = new HashSet<>();

  /** Whether each hold is sold, which its batch decides. */
  private final Map<String, Boolean> outcomes = new HashMap<>();

  /** Other histories keep to the commands that divide the stock among all nodes. */
  private final boolean hasLife;

  /** With {@code hidesKeys}, stock is spent before it is final, which the histories must expose. */
  EscrowSimulation(long seed, boolean hidesKeys, boolean reclaims) {
    this.random = new Random(new Random(seed).nextLong());
    this.hidesKeys = hidesKeys;
    this.reclaims = reclaims;
    this.hasLife = seed % 3 != 0;
    this.nodes =
        IntStream.rangeClosed(1, seed % 2 == 0 ? 3 : 5)
            .mapToObj(n -> new SimulatedNode("node-" + n))
            .toList();
    nodes.forEach(node -> sides.put(node, 0));
  }

  void run(int steps) {
    for (int step = 0; step < steps; step++) {
      now += random.nextInt(5);
      step(pick(nodes), pick(devices));
      if (hasLife && random.nextInt(4) == 0) {
        live(pick(nodes));
      }

      if (random.nextInt(40) == 0) {
        drain();
      }
      if (random.nextInt(150) == 0) {
        heal();
        sellOut();
      }
    }
    heal();
    sellOut();
  }

  private void step(SimulatedNode node, Device device) {
    int choice = random.nextInt(100);
    if (choice < 8) {
      request(node, new Add(1 + random.nextInt(40)));
    } else if (choice < 25) {
      request(node, new Take(1 + random.nextInt(3)));
    } else if (choice < 27) {
      request(node, new Return(1));
    } else if (choice < 52) {
      SimulatedNode peer = pick(nodes);
      if (areLinked(node, peer)) {
        node.receive(peer, 1 + random.nextInt(random.nextBoolean() ? 3 : 50));
      }
    } else if (choice < 60) {
      level(node);
    } else if (choice < 65) {
      finalizeAll();
    } else if (choice < 68) {
      nodes.forEach(it -> sides.put(it, choice == 65 ? 0 : random.nextInt(5) / 3));
    } else if (choice < 71) {
      suspend();
    } else if (choice < 77) {
      comeBack(node);
    } else if (choice < 78) {
      compact(node);
    } else if (choice < 89) {
      act(device);
    } else if (choice < 95) {
      upload(device, node);
    } else if (choice < 99 || !reclaims) {
      download(device, node);
    } else {
      request(node, new Reclaim(device.holder));
    }
  }

  private void live(SimulatedNode node) {
    int choice = random.nextInt(100);
    long amount = 1L + random.nextInt(4);
    if (choice < 8) {
      request(node, new SetHome(choice < 2 ? null : pick(nodes).holder));
    } else if (choice < 12) {
      request(node, new Deliver(amount, (choice < 11 ? node : pick(nodes)).holder));
    } else if (choice < 24) {
      request(
          where(it -> it.view().getsAllAdditions()).stream().findFirst().orElse(node),
          new Add(amount));
    } else if (choice < 34) {
      EscrowCommand command = namedReturn();
      request(node, command);
      request(pick(nodes), command);
    } else if (choice < 38) {
      request(node, new Return(amount));
    } else if (choice < 43) {
      request(node, new WriteOff(amount));
    } else if (choice < 47) {
      request(node, new Transfer(amount, "other"));
    } else if (choice < 49) {
      request(node, new Close());
    } else if (choice < 62) {
      request(node, new Reopen());
    } else if (choice < 80) {
      String hold = "hold-" + ++requests;
      outcomes.put(hold, random.nextBoolean());
      run(node, named(new Hold(hold, new Take(amount)), false), null);
    } else if (choice < 95) {
      settleHolds(node);
    } else if (choice < 99) {
      competeForADelivery(node);
    } else if (nodes.stream().noneMatch(it -> it.isSuspended() || !it.tail.isEmpty())) {
      restart(node);
    }
  }

  /** Both sides of a suspension make themselves the home, accept one delivery, and sell out. */
  private void competeForADelivery(SimulatedNode node) {
    for (SimulatedNode other : where(it -> it.isSuspended() && !node.isSuspended())) {
      Request delivery = named(new Add(40), true);
      for (SimulatedNode site : List.of(node, other)) {
        if (!site.holder.equals(site.state().home())) {
          run(site, named(new SetHome(site.holder), false), null);
        }
        level(site);
        finalizeAll();
        run(site, delivery, null);
      }
      finalizeAll();
      drain();
    }
  }

  /** A quiet node is suspended, and returns at once as a new incarnation. */
  private void restart(SimulatedNode node) {
    exchange(nodes);
    nodes.forEach(it -> sides.put(it, it == node ? 1 : 0));
    suspend();
    sides.put(node, 0);
    comeBack(node);
  }

  /** Names one of the last few sales, whose amount follows from its name. */
  private EscrowCommand namedReturn() {
    int sale = requests / 20 + random.nextInt(3);
    return new ReturnSale(1L + sale % 3, "sale-" + sale);
  }

  private void settleHolds(SimulatedNode node) {
    node.state()
        .bookkeeping()
        .holds()
        .forEach((hold, open) -> {
          Settle command = new Settle(hold, outcomes.get(hold));
          Request keyed = new Request("settle:" + hold + ":" + open.time(), command, true);
          run(node, random.nextBoolean() ? keyed : named(command, false), null);
          if (node.tail.isEmpty()) {
            assertThat(node.decide(command, null, false)).isEqualTo(Effect.none());
          }
        });
  }

  private static void assertBalanced(EscrowState state) {
    long shares = state.shares().values().stream().mapToLong(n -> n).sum();
    assertThat(state.sold()).isNotNegative();
    assertThat(state.sold() + state.writtenOff() + state.transferred() + shares)
        .isEqualTo(state.added());
  }

  /** Everyone sells all that it may, so that no unsold unit hides one that is sold twice. */
  private void drain() {
    for (SimulatedNode node : where(it -> it.tail.isEmpty())) {
      for (long amount = node.state().share(node.holder); amount > 0; amount--) {
        EscrowCommand command = node.state().closed() ? new WriteOff(amount) : new Take(amount);
        if (attempt(node, named(command, false), null)) {
          break;
        }
      }
    }
    for (Device device : devices) {
      long share = viewOf(device).share(device.holder);
      if (share > 0) {
        write(device, new Take(share));
      }
    }
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private void count(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  private List<SimulatedNode> where(Predicate<SimulatedNode> test) {
    return nodes.stream().filter(test).toList();
  }

  private boolean areLinked(SimulatedNode one, SimulatedNode other) {
    return sides.get(one).equals(sides.get(other)) && one.suspension == other.suspension;
  }

  private Set<String> peersOf(SimulatedNode node) {
    return where(it -> it != node && areLinked(it, node)).stream()
        .map(it -> it.holder)
        .collect(Collectors.toSet());
  }

  private Request named(EscrowCommand command, boolean isKeyed) {
    return new Request("request-" + ++requests, command, isKeyed);
  }

  /** A client's request, which it often repeats at another node. */
  private void request(SimulatedNode node, EscrowCommand command) {
    Request request = named(command, random.nextInt(4) > 0);
    run(node, request, null);
    while (request.isKeyed() && random.nextBoolean()) {
      SimulatedNode other = pick(nodes);
      if (!other.names.contains(request.name()) && acknowledged.contains(request.name())) {
        count("retry at a node without the original");
      }
      run(other, request, null);
    }
  }

  private boolean run(SimulatedNode node, Request request, String device) {
    long needed =
        device == null || request.command() instanceof Acquire
            ? HolderCommand.unitsOf(request.command())
            : 0;
    if (!node.tail.isEmpty() || attempt(node, request, device)) {
      return node.tail.isEmpty();
    }
    if (needed == 0 || random.nextInt(3) == 0) {
      return false;
    }
    gather(node, needed);
    return attempt(node, request, device);
  }

  private boolean attempt(SimulatedNode node, Request request, String device) {
    if (node.names.contains(request.name())) {
      return true;
    }
    boolean waits = request.isKeyed() && !hidesKeys;
    Effect<EscrowEvent> effect = node.decide(request.command(), device, waits);
    if (effect instanceof Effect.Persist<EscrowEvent> persist) {
      EscrowState before = node.state();
      node.write(request.name(), request.isKeyed(), persist.events().get(0), clockOf(node));
      check(request, persist.events().get(0), before, node.state());
      acknowledge(request);
    }
    return !(effect instanceof Effect.Refuse);
  }

  private void check(Request request, EscrowEvent event, EscrowState before, EscrowState after) {
    EscrowCommand command = request.command();
    assertBalanced(before);
    boolean isOfNode = Escrow.isNode(event.holder());
    if ((command instanceof Take && isOfNode)
        || command instanceof Hold
        || command instanceof Acquire
        || command instanceof Transfer) {
      assertThat(before.closed()).as("%s is closed", command).isFalse();
    }
    if (command instanceof Hold hold) {
      assertThat(List.of(after.sold(), after.shares()))
          .containsExactly(before.sold(), before.shares());
      assertThat(after.bookkeeping().holds().get(hold.hold()).units())
          .isEqualTo(hold.take().amount());
    } else if (event instanceof EscrowEvent.Added it && request.isKeyed() && !it.provisional()) {
      count("certain delivery with a key");
    } else if (event instanceof EscrowEvent.HandedOver) {
      count("handover");
    }
  }

  private long clockOf(SimulatedNode node) {
    return now + 40L * nodes.indexOf(node);
  }

  private void acknowledge(Request request) {
    if (!acknowledged.add(request.name())) {
      return;
    }
    EscrowCommand command = request.command();
    count(command.getClass().getSimpleName());
    long units = HolderCommand.unitsOf(command);
    added +=
        command instanceof Add it ? it.amount() : command instanceof Deliver it ? it.amount() : 0;
    taken +=
        command instanceof Take || (command instanceof Hold it && outcomes.get(it.hold()))
            ? units
            : 0;
    writtenOff += command instanceof WriteOff ? units : 0;
    transferred += command instanceof Transfer ? units : 0;
    returned += command instanceof Return it ? it.amount() : 0;
    returned += command instanceof ReturnSale it && returnedSales.add(it.sale()) ? it.amount() : 0;
    long gone = taken - returned + writtenOff + transferred;
    assertThat(reclaims || gone <= added).as("%d are sold of %d", gone, added).isTrue();
  }

  private void gather(SimulatedNode node, long amount) {
    long missing = node.view().missing(List.of(amount));
    for (SimulatedNode peer : where(it -> it != node && areLinked(it, node))) {
      run(peer, named(new Distribute(Set.of(), List.of(), node.holder, missing), false), null);
      node.receive(peer, Integer.MAX_VALUE);
    }
  }

  private void level(SimulatedNode node) {
    run(node, named(new Distribute(peersOf(node), List.of(), null, 0), false), null);
  }

  private static void exchange(List<SimulatedNode> among) {
    among.forEach(peer -> among.get(0).receive(peer, Integer.MAX_VALUE));
    among.forEach(node -> node.receive(among.get(0), Integer.MAX_VALUE));
  }

  private void finalizeAll() {
    List<SimulatedNode> active = where(it -> !it.isSuspended());
    if (active.stream().allMatch(it -> areLinked(it, active.get(0)))) {
      exchange(active);
      HybridTimestamp time =
          active.stream().map(it -> it.clock).max(Comparator.naturalOrder()).orElseThrow();
      for (SimulatedNode node : active) {
        node.clock = time;
        node.finalTime = random.nextInt(4) > 0 ? time : node.finalTime;
      }
    }
  }

  private void suspend() {
    List<SimulatedNode> quorum = where(it -> !it.isSuspended() && sides.get(it) == 0);
    List<SimulatedNode> silent = where(it -> !it.isSuspended() && sides.get(it) != 0);
    if (2 * quorum.size() > nodes.size() && !silent.isEmpty()) {
      exchange(quorum);
      int suspension = ++requests;
      silent.forEach(it -> it.suspension = suspension);
      count(silent.size() + " suspended");
    }
  }

  /** Takes one step of a return, so that others can see a part of the tail. */
  private void comeBack(SimulatedNode node) {
    List<SimulatedNode> active = where(it -> !it.isSuspended());
    if (node.isSuspended()
        && active.stream().allMatch(it -> sides.get(it).equals(sides.get(node)))) {
      finalizeAll();
      node.comeBack(active.get(0));
      count(node.tail.isEmpty() ? "return" : "return with a tail");
    }
    for (int left = random.nextInt(8); left > 0 && !node.tail.isEmpty(); left--) {
      node.recoverNext(clockOf(node));
    }
  }

  private void compact(SimulatedNode node) {
    if (!node.isSuspended()) {
      VersionVector stable =
          nodes.stream().map(SimulatedNode::version).reduce(VersionVector::meet).orElseThrow();
      EscrowState before = node.state();
      count(node.compact(stable) > 0 ? "compaction" : "empty compaction");
      assertThat(node.state()).isEqualTo(before);
    }
  }

  /** Lets a device sell or ask from its view, which is its confirmed state and its later writes. */
  private void act(Device device) {
    long amount = 1L + random.nextInt(4);
    EscrowCommand command =
        pick(
            List.of(
                new Acquire(amount),
                new Acquire(amount),
                new Take(amount),
                new Take(1),
                new Take(amount + 2),
                new Release(amount),
                hasLife ? new WriteOff(1) : new Take(1),
                hasLife ? namedReturn() : new Return(1),
                new Return(1)));
    write(device, command);
  }

  private EscrowState viewOf(Device device) {
    EscrowState view = device.confirmed;
    for (Write write : device.queue) {
      if (!device.seen.contains(write.request().name())) {
        if (preview(device, view, write.request().command(), false)
            instanceof Effect.Persist<EscrowEvent> persist) {
          view = Ledger.after(view, persist.events().get(0), "device", 0);
        }
      }
    }
    return view;
  }

  private void write(Device device, EscrowCommand command) {
    if (!(preview(device, viewOf(device), command, true) instanceof Effect.Refuse)) {
      Request request = named(command, true);
      device.queue.add(new Write(request, device.seen));
      if (command instanceof Take || command instanceof WriteOff) {
        assertThat(command instanceof Take && device.confirmed.closed()).isFalse();
        count("offline sale");
        acknowledge(request);
      }
    }
  }

  private static Effect<EscrowEvent> preview(
      Device device, EscrowState view, EscrowCommand command, boolean isNew) {
    return SimulatedNode.ENTITY.onCommand(
        view, new HolderCommand.OnDevice(device.holder, isNew, command));
  }

  /** A device sends its queue again to each gateway, which waits for what it had seen. */
  private void upload(Device device, SimulatedNode gateway) {
    for (Write write : List.copyOf(device.queue)) {
      if (!gateway.tail.isEmpty() || !gateway.names.containsAll(write.seen())) {
        return;
      }
      if (!run(gateway, write.request(), device.holder)) {
        if (acknowledged.contains(write.request().name())) {
          return; // another node has accepted it
        }
        device.queue.remove(write);
      }
    }
  }

  private void download(Device device, SimulatedNode gateway) {
    if (gateway.tail.isEmpty()) {
      device.confirmed = gateway.state();
      device.seen = Set.copyOf(gateway.names);
    }
  }

  private void heal() {
    nodes.forEach(node -> sides.put(node, 0));
    while (!where(it -> it.isSuspended() || !it.tail.isEmpty()).isEmpty()) {
      SimulatedNode node = pick(nodes);
      comeBack(node);
      if (!node.isSuspended()) {
        where(it -> !it.isSuspended()).forEach(it -> it.receive(node, Integer.MAX_VALUE));
      }
      if (random.nextInt(4) == 0) {
        drain();
      }
    }
    settle();
    if (random.nextBoolean()) {
      drain();
      exchange(nodes);
    }
    devices.forEach(device -> upload(device, pick(nodes)));
    exchange(nodes);
    settleHolds(pick(nodes));
    settleHolds(pick(nodes));
    exchange(nodes);
    run(pick(nodes), named(new Reopen(), false), null);
    settle();
    EscrowState state = nodes.get(0).state();
    assertThat(nodes).allSatisfy(node -> assertThat(node.state()).isEqualTo(state));
    countReturns();
    assertThat(List.of(state.added(), state.sold(), state.writtenOff(), state.transferred()))
        .containsExactly(added, taken - returned, writtenOff, transferred);
    assertBalanced(state);
    assertThat(state.oversold()).isEqualTo(Math.max(0, heldByDevices() - state.available()));
    assertAtRest(state);
    assertThat(reclaims || state.oversold() == 0).as("%s", state).isTrue();
    count(state.oversold() == 0 ? "sound" : "oversold");
  }

  private void assertAtRest(EscrowState state) {
    String home = state.home();
    assertThat(state.bookkeeping().holds()).isEmpty();
    assertThat(state.bookkeeping().lots()).isEmpty();
    assertThat(state.bookkeeping().receiver())
        .isEqualTo(home == null ? null : new Bookkeeping.Receiver(home, 0));
    if (home != null) {
      assertThat(where(it -> state.share(it.holder) > 0)).allMatch(it -> it.holder.equals(home));
    }
  }

  /** Finds the returns that count from the journal, without the entity's event handler. */
  private void countReturns() {
    Set<String> requested = new HashSet<>();
    Set<String> open = new HashSet<>();
    long sales = 0;
    returned = 0;
    returnedSales.clear();
    for (SimulatedNode.Row row : nodes.get(0).rowsInOrder()) {
      EscrowEvent event = requested.add(row.name()) ? row.event().payload() : null;
      if (event instanceof EscrowEvent.Held it) {
        open.add(it.hold());
      } else if (event instanceof EscrowEvent.Taken it) {
        sales += it.hold() == null || open.remove(it.hold()) ? it.amount() : 0;
      } else if (event instanceof EscrowEvent.Returned it) {
        boolean counts =
            it.amount() <= sales - returned && (it.sale() == null || returnedSales.add(it.sale()));
        returned += counts ? it.amount() : 0;
        count(counts ? "return that counts" : "return without effect");
      }
    }
  }

  /** Lets the nodes distribute until they are at rest, which they must reach. */
  private void settle() {
    for (int round = 0; ; round++) {
      assertThat(round).as("rounds of distribution").isLessThan(20);
      finalizeAll();
      nodes.forEach(node -> node.finalTime = node.clock);
      int before = acknowledged.size();
      nodes.forEach(this::level);
      if (acknowledged.size() == before) {
        return;
      }
    }
  }

  private long heldByDevices() {
    EscrowState state = nodes.get(0).state();
    return devices.stream().mapToLong(it -> Math.max(0, state.share(it.holder))).sum();
  }

  /** One node sells all that no device holds, with one command. */
  private void sellOut() {
    SimulatedNode node = pick(nodes);
    long left = node.state().available() - heldByDevices();
    if (left > 0) {
      gather(node, left);
      assertThat(attempt(node, named(new Take(left), true), null)).as("%s", node.state()).isTrue();
    }
    gather(node, 1);
    assertThat(attempt(node, named(new Take(1), true), null)).isFalse();
    exchange(nodes);
  }
}
