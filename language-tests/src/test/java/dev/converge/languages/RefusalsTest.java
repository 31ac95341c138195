package dev.converge.languages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.google.common.collect.ImmutableList;
import dev.converge.entity.internal.StorableTypes;
import dev.converge.languages.JavaSamples.GuavaList;
import dev.converge.languages.JavaSamples.Line;
import dev.converge.languages.JavaSamples.VavrList;
import dev.converge.node.entity.HostedType;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import org.junit.jupiter.api.Test;

class RefusalsTest {
  record Card(@tools.jackson.databind.annotation.JsonSerialize String number) {}

  record Both(
      @tools.jackson.databind.annotation.JsonSerialize
          @JsonSerialize(using = ToStringSerializer.class)
          String number) {}

  record Wallet(java.util.List<Card> cards) {}

  sealed interface Partly {
    record Fine(int number) implements Partly {}

    record Listed(ImmutableList<String> items) implements Partly {}
  }

  @Test
  void a_node_refuses_events_that_can_never_be_stored_and_names_the_remedy() {
    var type = EntityType.of("x", () -> new Idle<Line, GuavaList, Line>() {});
    assertThatThrownBy(() -> ClusterTestKit.start(1, type).close())
        .hasStackTraceContaining("The events of 'x' cannot be read")
        .hasStackTraceContaining("ImmutableList")
        .hasStackTraceContaining("withModules");
  }

  @Test
  void the_advice_for_a_class_of_a_library_is_its_module() {
    var type = EntityType.of("x", () -> new Idle<Line, Line, VavrList>() {}).withStates();
    assertThatThrownBy(() -> EntityTestKit.of(type, "a"))
        .hasMessageContainingAll("io.vavr.collection.List", "withModules")
        .hasMessageNotContainingAny("sealed", "-parameters");
  }

  @Test
  void a_type_that_can_store_only_some_of_its_events_is_refused_unless_it_accepts_that() {
    var type = EntityType.of("x", () -> new Idle<Line, Partly, GuavaList>() {}).withStates();
    assertThat(StorableTypes.check(type.warnOnLossyEvents()))
        .hasSize(2)
        .allMatch(it -> it.contains("ImmutableList"));
    assertThatThrownBy(() -> StorableTypes.check(type)).hasMessageContaining("withModules");
  }

  @Test
  void a_getter_may_return_a_collection_that_only_its_builder_creates() {
    var type =
        EntityType.of("x", () -> new Idle<Line, JavaSamples.Dated, JavaSamples.Built>() {})
            .withStates();
    assertThat(StorableTypes.check(type)).isEmpty();
  }

  @Test
  void a_class_that_is_stored_gets_no_warning() {
    for (Sample<?> it : Samples.all()) {
      Module[] modules = it.modules().toArray(Module[]::new);
      assertThat(StorableTypes.check(it.asEvent().withModules(modules))).as(it.name()).isEmpty();
      assertThat(StorableTypes.check(it.asState().withModules(modules))).as(it.name()).isEmpty();
    }
  }

  @Test
  void annotations_of_jackson_3_are_refused_in_commands_events_and_states() {
    for (EntityType<?, ?, ?> type :
        java.util.List.of(
            EntityType.of("x", () -> new Idle<Wallet, Line, Line>() {}),
            EntityType.of("x", () -> new Idle<Line, Wallet, Line>() {}),
            EntityType.of("x", () -> new Idle<Line, Line, Wallet>() {}))) {
      assertThatThrownBy(() -> HostedType.of(type))
          .hasMessageContainingAll(
              "$Card",
              "tools.jackson.databind.annotation.JsonSerialize",
              "use com.fasterxml.jackson.databind.annotation.JsonSerialize");
    }
    assertThat(HostedType.of(EntityType.of("x", () -> new Idle<Both, Both, Both>() {})).commands())
        .containsExactly("both");
  }
}
