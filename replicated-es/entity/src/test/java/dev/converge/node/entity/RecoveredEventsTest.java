package dev.converge.node.entity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.entity.internal.builtin.DocumentPolicy.Resolver;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.entity.internal.builtin.ValueType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The built-in types, when the writes of an isolated node come back after all others. */
class RecoveredEventsTest {
  private static final String CREATE = "both 'patch','fields':{'a':0}";

  /** Runs commands at the {@code lost} node, the {@code rest}, or {@code both}. */
  private static <C, E, S> String outcome(HostedType<C, E, S> type, String part, String... steps) {
    JsonRig<C, E, S> lost = new JsonRig<>("lost", type);
    JsonRig<C, E, S> rest = new JsonRig<>("rest", type);
    for (int i = 0; i < steps.length; i++) {
      (steps[i].startsWith("lost") ? lost : rest)
          .run(10L + i, "{'command':" + steps[i].substring(5) + "}");
      if (steps[i].startsWith("both")) {
        lost.rig.pull(rest.rig);
      }
    }
    JsonRig<C, E, S> next = new JsonRig<>("next", type);
    next.rig.pull(rest.rig);
    next.rig.recover(lost.rig);
    return next.meet(rest, part);
  }

  private static String merged(String... steps) {
    return outcome(JsonRig.documents(Resolver.FIELD_MERGE), "fields", steps);
  }

  private static String edit(String node, String op, String path, String value) {
    return "%s 'edit','edits':[{'op':'%s','path':'%s','value':%s}]"
        .formatted(node, op, path, value);
  }

  @Test
  void noResolverLetsAnOldChangeUndoANewerOne() {
    for (Resolver resolver : Resolver.values()) {
      for (String old :
          List.of(
              "lost 'patch','fields':{'a':1}",
              "lost 'replace','fields':{}",
              "lost 'delete'",
              edit("lost", "increment", "a", "5"))) {
        assertThat(
                outcome(
                    JsonRig.documents(resolver),
                    "fields",
                    CREATE,
                    old,
                    edit("rest", "set", "a", "2")))
            .as("%s, %s", resolver, old)
            .isEqualTo("{'a':2}");
      }
    }
  }

  @Test
  void aNewerRecoveredChangeWinsAndCreationsAreMerged() {
    for (Resolver resolver : EnumSet.complementOf(EnumSet.of(Resolver.MANUAL))) {
      DocumentType type = JsonRig.documents(resolver);
      assertThat(
              outcome(
                  type,
                  "fields",
                  CREATE,
                  edit("lost", "set", "a", "1"),
                  edit("rest", "set", "a", "2"),
                  edit("lost", "set", "a", "3")))
          .isEqualTo("{'a':3}");
      assertThat(
              outcome(
                  type,
                  "fields",
                  "lost 'patch','fields':{'a':1,'b':1}",
                  "rest 'patch','fields':{'a':2}"))
          .isEqualTo("{'a':2,'b':1}");
    }
  }

  @Test
  void mergedFieldsEndAsInTheOriginalOrder() {
    List<List<String>> edits =
        List.of(
            List.of("set", "a", "{'x':%s,'y':0}"),
            List.of("set", "a.x", "%s"),
            List.of("increment", "a.x", "%s"),
            List.of("increment", "a.y", "%s"),
            List.of("set", "b", "%s"));
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      List<String> steps = new ArrayList<>(List.of("both 'patch','fields':{'a':{'x':0,'y':0}}"));
      for (int i = 1; i < 7; i++) {
        List<String> one = edits.get(random.nextInt(edits.size()));
        steps.add(
            edit(
                random.nextBoolean() ? "lost" : "rest",
                one.get(0),
                one.get(1),
                one.get(2).formatted(1 << i)));
      }
      assertThat(merged(steps.toArray(String[]::new)))
          .as("%s", steps)
          .isEqualTo(
              merged(steps.stream().map(it -> "both" + it.substring(4)).toArray(String[]::new)));
    }
  }

  @Test
  void anOldResolutionLeavesANewerWriteAndItsConflict() {
    DocumentType type = JsonRig.documents(Resolver.MANUAL);
    var lost = new JsonRig<>("lost", type);
    var rest = new JsonRig<>("rest", type);
    rest.run(1, "{'command':'patch','fields':{'a':1}}");
    lost.run(2, "{'command':'patch','fields':{'a':2}}");
    Rig.meet(lost.rig, rest.rig);
    lost.rig.choose(3, "lost:1");
    rest.run(4, "{'command':'patch','fields':{'a':3}}");
    rest.rig.recover(lost.rig);
    assertThat(rest.shown().at("/fields/a").asInt()).isEqualTo(3);
    assertThat(rest.rig.conflicts()).hasSize(1);
  }

  @Test
  void anOldQuantityYieldsTogetherWithTheAdditionsThatItReplaced() {
    assertThat(
            outcome(
                new CartType(),
                "items",
                "lost 'add','item':'tea','quantity':2",
                "lost 'setQuantity','item':'tea','quantity':5",
                "lost 'setQuantity','item':'jam','quantity':1",
                "rest 'setQuantity','item':'tea','quantity':7"))
        .isEqualTo("{'jam':1,'tea':7}");
  }

  @Test
  void registersAndMapsKeepTheNewerValue() {
    String set = " 'do','type':'lwwregister','op':'set','value':";
    assertThat(outcome(new ValueType(), "value", "lost" + set + 1, "rest" + set + 2))
        .isEqualTo("2");
    assertThat(outcome(new ValueType(), "value", "rest" + set + 1, "lost" + set + 2))
        .isEqualTo("2");
    String put = "%s 'do','type':'lwwmap','op':'put','field':'%s','value':%s";
    assertThat(
            outcome(
                new ValueType(),
                "value",
                put.formatted("lost", "a", 1),
                put.formatted("lost", "b", 1),
                put.formatted("rest", "a", 2),
                put.formatted("rest", "c", 2)))
        .isEqualTo("{'a':2,'b':1,'c':2}");
  }

  @Test
  void aClaimDiscardsWhatHadMissedACommandOfItsOwner() {
    String take = " 'take','owner':'ada'";
    String release = " 'release','owner':'ada'";
    String bob = "lost 'take','owner':'bob'";
    assertThat(
            outcome(new ClaimType(), "owner", "both" + take, "lost" + release, "rest" + take, bob))
        .isEqualTo("'ada'");
    assertThat(outcome(new ClaimType(), "owner", "lost" + take, "rest" + release, bob))
        .isEqualTo("'bob'");
    assertThat(outcome(new ClaimType(), "owner", "lost" + take, "lost" + release, bob))
        .isEqualTo("'bob'");
  }
}
