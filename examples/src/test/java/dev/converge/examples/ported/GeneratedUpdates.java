package dev.converge.examples.ported;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.ddata.Flag;
import org.apache.pekko.cluster.ddata.FlagKey;
import org.apache.pekko.cluster.ddata.GCounter;
import org.apache.pekko.cluster.ddata.GCounterKey;
import org.apache.pekko.cluster.ddata.GSet;
import org.apache.pekko.cluster.ddata.GSetKey;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;
import org.apache.pekko.cluster.ddata.LWWRegister;
import org.apache.pekko.cluster.ddata.LWWRegisterKey;
import org.apache.pekko.cluster.ddata.ORMap;
import org.apache.pekko.cluster.ddata.ORMapKey;
import org.apache.pekko.cluster.ddata.ORMultiMap;
import org.apache.pekko.cluster.ddata.ORMultiMapKey;
import org.apache.pekko.cluster.ddata.ORSet;
import org.apache.pekko.cluster.ddata.ORSetKey;
import org.apache.pekko.cluster.ddata.PNCounter;
import org.apache.pekko.cluster.ddata.PNCounterKey;
import org.apache.pekko.cluster.ddata.PNCounterMap;
import org.apache.pekko.cluster.ddata.PNCounterMapKey;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;

/**
 * Random updates on Pekko's Distributed Data. A function changes the value that it receives, an
 * earlier one or a new one, or returns the result of an earlier function.
 */
public final class GeneratedUpdates implements UpdateSequence {
  private final ActorRef<Replicator.Command> replicator;
  private final SelfUniqueAddress node;
  private final TestProbe<Object> probe;
  private final SplittableRandom random;
  private final Runnable tick;
  private final Subject<?> subject;

  // Of the running function.
  private final List<String> operations = new ArrayList<>();
  private final Set<Integer> removed = new HashSet<>();
  private boolean isDerived;
  private boolean isUndone;
  private boolean refills;
  private String returned = "";

  private interface Operation<A> {
    A apply(A value, int key, int n);
  }

  /** A value, with the content of the stored one that it comes from. */
  private record Kept<A>(A value, String source, boolean refills, Set<Integer> removed) {}

  /** Creates the sequence of a seed. It calls {@code tick} before a register takes the time. */
  public GeneratedUpdates(ActorTestKit kit, long seed, Runnable tick) {
    this.replicator = DistributedData.get(kit.system()).replicator();
    this.node = DistributedData.get(kit.system()).selfUniqueAddress();
    this.probe = kit.createTestProbe();
    this.random = new SplittableRandom(seed);
    this.tick = tick;
    this.subject = subject("generated-" + seed, Math.floorMod(seed, 12));
  }

  @Override
  public Step next(boolean isRefused) {
    return subject.next(isRefused);
  }

  private Subject<?> subject(String id, int kind) {
    return switch (kind) {
      case 0 ->
          new Subject<Flag>(
              FlagKey.create(id), Flag::create, (it, k, n) -> n == 0 ? it.switchOn() : it);
      case 1 ->
          new Subject<GCounter>(
              GCounterKey.create(id), GCounter::create, (it, k, n) -> it.increment(node, n));
      case 2 ->
          new Subject<PNCounter>(
              PNCounterKey.create(id),
              PNCounter::create,
              (it, k, n) -> k == 0 ? it.increment(node, n) : it.decrement(node, n));
      case 3 ->
          new Subject<GSet<Integer>>(
              GSetKey.create(id), GSet::create, (it, k, n) -> it.add(4 * k + n));
      case 4 -> new Subject<ORSet<Integer>>(ORSetKey.create(id), ORSet::create, this::changeSet);
      case 5 ->
          new Subject<LWWRegister<Integer>>(
              LWWRegisterKey.create(id),
              this::register,
              (it, k, n) -> it.withValue(timed(), 4 * k + n));
      case 6 ->
          new Subject<LWWMap<Integer, Integer>>(
              LWWMapKey.create(id),
              LWWMap::create,
              (it, k, n) -> n < 2 ? it.remove(node, k) : it.put(timed(), k, n));
      case 7 ->
          new Subject<PNCounterMap<Integer>>(
              PNCounterMapKey.create(id),
              PNCounterMap::create,
              (it, k, n) ->
                  n == 0 ? it.remove(removing(k), node) : it.increment(node, filling(k), n - 2L));
      case 8 ->
          new Subject<ORMultiMap<Integer, Integer>>(
              ORMultiMapKey.create(id), ORMultiMap::create, this::changeBindings);
      case 9 -> mapOf(id, ORSet::create, this::changeSet);
      case 10 -> mapOf(id, this::register, (it, k, n) -> it.withValue(timed(), n));
      default -> mapOf(id, GSet::<Integer>create, (it, k, n) -> it.add(n));
    };
  }

  private SelfUniqueAddress timed() {
    tick.run();
    return node;
  }

  private LWWRegister<Integer> register() {
    return LWWRegister.create(timed(), random.nextInt(100));
  }

  private ORSet<Integer> changeSet(ORSet<Integer> set, int element, int n) {
    return switch (n) {
      case 0 -> set.clear(node);
      case 1 -> set.remove(node, element);
      default -> set.add(node, element);
    };
  }

  private ORMultiMap<Integer, Integer> changeBindings(
      ORMultiMap<Integer, Integer> map, int key, int n) {
    int element = random.nextInt(2);
    var next =
        switch (n) {
          case 0 -> map.remove(node, key);
          case 1 -> map.removeBinding(node, key, element);
          case 2 -> map.put(node, filling(key), element == 0 ? Set.<Integer>of() : Set.of(element));
          default -> map.addBinding(node, filling(key), element);
        };
    if (!next.contains(key)) {
      removed.add(key);
    }
    return next;
  }

  /** Returns a map whose entries are also replaced by earlier values of their own. */
  private <B extends ReplicatedData> Subject<?> mapOf(
      String id, Supplier<B> create, Operation<B> operation) {
    List<List<B>> earlier = List.of(new ArrayList<>(), new ArrayList<>());
    return new Subject<ORMap<Integer, B>>(
        ORMapKey.create(id),
        ORMap::create,
        (map, key, n) -> {
          Function<B, B> change =
              present -> {
                List<B> values = earlier.get(key);
                if (n == 1 && !values.isEmpty() && isDerived && operations.size() == 1) {
                  isDerived = false;
                  return pick(values);
                }
                if (isDerived && operations.size() == 1 && map.contains(key)) {
                  values.add(present);
                }
                return apply(operation, present);
              };
          return n == 0
              ? map.remove(node, removing(key))
              : map.update(node, filling(key), create.get(), change);
        });
  }

  private int removing(int key) {
    removed.add(key);
    return key;
  }

  private int filling(int key) {
    refills |= removed.contains(key);
    return key;
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private <A> A apply(Operation<A> operation, A value) {
    int key = random.nextInt(2);
    int n = random.nextInt(4);
    operations.add(key + ":" + n);
    return operation.apply(value, key, n);
  }

  private final class Subject<A extends ReplicatedData> {
    private final Key<A> key;
    private final Supplier<A> create;
    private final Operation<A> operation;
    private final List<Kept<A>> kept = new ArrayList<>();

    Subject(Key<A> key, Supplier<A> create, Operation<A> operation) {
      this.key = key;
      this.create = create;
      this.operation = operation;
    }

    Step next(boolean isRefused) {
      Function<A, A> modify =
          present -> {
            A result = change(present);
            if (isRefused) {
              throw new IllegalStateException("refused");
            }
            return result;
          };
      replicator.tell(
          new Replicator.Update<A>(
              key, create.get(), Replicator.writeLocal(), probe.ref().narrow(), modify));
      String response = probe.receiveMessage().getClass().getSimpleName();
      replicator.tell(new Replicator.Get<A>(key, Replicator.readLocal(), probe.ref().narrow()));
      A stored = ((Replicator.GetSuccess<?>) probe.receiveMessage()).get(key);
      kept.add(unchanged(stored));
      return new Step(
          operations.toString(), isDerived, isUndone, refills, returned, response, show(stored));
    }

    private Kept<A> unchanged(A value) {
      return new Kept<>(value, show(value), false, Set.of());
    }

    private A change(A present) {
      int choice = random.nextInt(8);
      isDerived = choice > 2;
      Kept<A> start = unchanged(present);
      if (!isDerived) {
        start = choice == 0 || kept.isEmpty() ? unchanged(create.get()) : pick(kept);
      }
      isUndone =
          !isDerived && !(present instanceof LWWRegister) && start.source.equals(show(present));
      refills = start.refills;
      operations.clear();
      removed.clear();
      removed.addAll(start.removed);
      A result = start.value;
      for (int count = random.nextInt(4); count > 0; count--) {
        result = apply(operation, result);
      }
      operations.add(0, show(start.value) + " from " + start.source);
      returned = show(result);
      kept.add(new Kept<>(result, start.source, refills, Set.copyOf(removed)));
      return result;
    }
  }

  private static String show(Object value) {
    if (value instanceof Flag flag) {
      return show(flag.enabled());
    } else if (value instanceof GCounter counter) {
      return show(counter.getValue());
    } else if (value instanceof PNCounter counter) {
      return show(counter.getValue());
    } else if (value instanceof LWWRegister<?> register) {
      return show(register.getValue());
    } else if (value instanceof GSet<?> set) {
      return show(set.getElements());
    } else if (value instanceof ORSet<?> set) {
      return show(set.getElements());
    } else if (value instanceof LWWMap<?, ?> map) {
      return show(map.getEntries());
    } else if (value instanceof PNCounterMap<?> map) {
      return show(map.getEntries());
    } else if (value instanceof ORMultiMap<?, ?> map) {
      return show(map.getEntries());
    } else if (value instanceof ORMap<?, ?> map) {
      return show(map.getEntries());
    } else if (value instanceof Map<?, ?> map) {
      Map<String, String> sorted = new TreeMap<>();
      map.forEach((key, entry) -> sorted.put(show(key), show(entry)));
      return sorted.toString();
    }
    return (value instanceof Set<?> set ? new TreeSet<Object>(set) : value).toString();
  }
}
