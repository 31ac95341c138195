package dev.converge.replica.membership.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Step;
import dev.converge.replica.membership.codec.Message;
import dev.converge.replica.membership.codec.NodeDescription;
import dev.converge.replica.membership.state.Bootstrap.Effect;
import dev.converge.replica.membership.state.Bootstrap.Input;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The machine by hand, and many of them with late messages, crashes and lost disks. */
class BootstrapTest {
  private static final TreeSet<String> NAMES = new TreeSet<>(List.of("a", "b", "c"));

  private static ReplicaId id(String name, long incarnation) {
    return new ReplicaId(name, incarnation);
  }

  private static NodeDescription unformed(TreeSet<String> configured) {
    return new NodeDescription(
        NodeDescription.State.UNFORMED, new TreeSet<>(), configured, Map.of());
  }

  private static NodeDescription formed(ReplicaId... first) {
    return new NodeDescription(
        NodeDescription.State.FORMED, new TreeSet<>(List.of(first)), NAMES, Map.of());
  }

  private static Bootstrap start(ReplicaId self) {
    return Bootstrap.start(self, NAMES, Bootstrap.Durable.NONE);
  }

  @Test
  void aNodeWithoutPeersIsASetOfItsOwn() {
    Bootstrap alone =
        Bootstrap.start(id("a", 1), new TreeSet<>(List.of("a")), Bootstrap.Durable.NONE);

    assertThat(alone.step(new Input.Started()).effects())
        .containsExactly(new Effect.Form(ReplicaSet.first(List.of(id("a", 1)))));
  }

  @Test
  void theFounderWaitsForEverybodyAndForTheirPledges() {
    Bootstrap founder = start(id("a", 1));
    founder = founder.step(new Input.Described(id("b", 1), unformed(NAMES))).state();
    assertThat(founder.waitsFor()).contains("c has not been reached yet");

    Step<Bootstrap, Effect> all = founder.step(new Input.Described(id("c", 1), unformed(NAMES)));
    assertThat(all.effects()).hasSize(2);
    assertThat(all.state().durable().pledged()).isEqualTo(id("a", 1));

    founder = all.state().step(new Input.Pledged(id("b", 1), id("a", 1))).state();
    assertThat(founder.step(new Input.Pledged(id("c", 1), id("a", 1))).effects())
        .containsExactly(
            new Effect.Form(ReplicaSet.first(List.of(id("a", 1), id("b", 1), id("c", 1)))));
  }

  @Test
  void otherListsOfNodesAreNoReasonToGuess() {
    Bootstrap founder = start(id("a", 1));
    founder = founder.step(new Input.Described(id("b", 1), unformed(NAMES))).state();
    founder =
        founder
            .step(new Input.Described(id("c", 1), unformed(new TreeSet<>(List.of("a", "c")))))
            .state();

    assertThat(founder.waitsFor()).contains("configure the same list on all nodes");
  }

  @Test
  void whoFollowsALaterFounderAdoptsNoSetOfAnEarlierOne() {
    TreeSet<ReplicaId> members = new TreeSet<>(List.of(id("a", 2), id("b", 1), id("c", 1)));
    Bootstrap follower = start(id("b", 1));
    follower = follower.step(new Input.PledgeRequested(id("a", 2), members)).state();
    assertThat(follower.durable().pledged()).isEqualTo(id("a", 2));

    Step<Bootstrap, Effect> told =
        follower.step(new Input.Described(id("a", 1), formed(id("a", 1), id("b", 1), id("c", 1))));
    assertThat(told.effects()).isEmpty();
    assertThat(told.state().durable().isOpen()).isTrue();
    assertThat(follower.step(new Input.PledgeRequested(id("a", 1), members)).effects()).isEmpty();
  }

  @Test
  void aSetWithAnotherIncarnationOfThisNodeIsJoined() {
    Step<Bootstrap, Effect> told =
        start(id("b", 2))
            .step(new Input.Described(id("a", 1), formed(id("a", 1), id("b", 1), id("c", 1))));

    assertThat(told.effects()).containsExactly(new Effect.Join());
    assertThat(told.state().durable().joining()).isTrue();
  }

  @Test
  void whateverIsLostOnTheWayNoTwoSetsAreFormed() {
    int formed = 0;
    for (long seed = 1; seed <= 5_000; seed++) {
      Cluster cluster = new Cluster(seed, false);
      assertThat(cluster.run()).as("seed " + seed).isNull();
      formed += cluster.losses > 0 ? 1 : 0;
    }
    assertThat(formed).isGreaterThan(1_000);
  }

  @Test
  void withoutPledgesThereWouldBeTwo() {
    int caught = 0;
    for (long seed = 1; seed <= 5_000; seed++) {
      caught += new Cluster(seed, true).run() != null ? 1 : 0;
    }
    assertThat(caught).isPositive();
  }

  /** Three nodes, whose messages may arrive at any time later, or never. */
  private static final class Cluster {
    private record Letter(
        ReplicaId from, String to, @Nullable NodeDescription greeting, @Nullable Message message) {}

    private final Random random;
    private final boolean careless;
    private final Map<String, Bootstrap> nodes = new HashMap<>();
    private final List<Letter> letters = new ArrayList<>();
    int losses;

    Cluster(long seed, boolean careless) {
      this.random = new Random(seed);
      this.careless = careless;
      NAMES.forEach(name -> nodes.put(name, start(id(name, 1))));
    }

    /** What is wrong; null if nothing is. */
    @Nullable String run() {
      for (int i = 0; i < 250; i++) {
        String name = List.copyOf(NAMES).get(random.nextInt(3));
        Bootstrap node = get(name);
        int dice = random.nextInt(100);
        if (dice < 20) {
          greet(node);
        } else if (dice < 30) {
          take(name, new Input.Tick());
        } else if (dice < 33 && losses < 3) {
          losses++;
          nodes.put(name, start(id(name, node.self().incarnation() + 1)));
        } else if (dice < 36) {
          nodes.put(name, Bootstrap.start(node.self(), NAMES, node.durable()));
        } else if (!letters.isEmpty()) {
          deliver(letters.remove(random.nextInt(letters.size())));
        }
        String wrong = wrong();
        if (wrong != null) {
          return wrong;
        }
      }
      return null;
    }

    private Bootstrap get(String name) {
      return Objects.requireNonNull(nodes.get(name));
    }

    private void greet(Bootstrap node) {
      ReplicaSet first = node.durable().formed();
      NodeDescription greeting =
          new NodeDescription(
              first != null
                  ? NodeDescription.State.FORMED
                  : node.durable().joining()
                      ? NodeDescription.State.JOINING
                      : NodeDescription.State.UNFORMED,
              first == null ? new TreeSet<>() : first.members(),
              NAMES,
              Map.of());
      NAMES.forEach(name -> letters.add(new Letter(node.self(), name, greeting, null)));
    }

    private void deliver(Letter letter) {
      Message message = letter.message();
      if (letter.from().name().equals(letter.to())) {
        return;
      }
      if (letter.greeting() != null) {
        take(letter.to(), new Input.Described(letter.from(), letter.greeting()));
      } else if (message instanceof Message.PledgeRequest ask) {
        take(letter.to(), new Input.PledgeRequested(letter.from(), ask.members()));
      } else if (message instanceof Message.Pledge pledge) {
        take(letter.to(), new Input.Pledged(letter.from(), pledge.founder()));
      }
    }

    private void take(String name, Input input) {
      Step<Bootstrap, Effect> step = get(name).step(input);
      nodes.put(name, step.state());
      for (Effect effect : step.effects()) {
        if (effect instanceof Effect.Send send) {
          if (careless && send.message() instanceof Message.PledgeRequest ask) {
            // As if asking were enough.
            for (ReplicaId member : ask.members()) {
              if (member.name().equals(send.peer())) {
                take(name, new Input.Pledged(member, step.state().self()));
              }
            }
          } else {
            letters.add(new Letter(step.state().self(), send.peer(), null, send.message()));
          }
        }
      }
    }

    private @Nullable String wrong() {
      ReplicaSet one = null;
      for (Bootstrap node : nodes.values()) {
        ReplicaSet formed = node.durable().formed();
        if (formed != null && one != null && !one.equals(formed)) {
          return "two first sets: " + one + " and " + formed;
        }
        one = formed == null ? one : formed;
      }
      return null;
    }
  }
}
