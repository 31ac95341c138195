package dev.converge.node.entity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.json.Form;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A derived type neither parses nor describes internal commands. */
class InternalCommandsTest {
  sealed interface Command {}

  sealed interface Verdict extends Command {}

  record Place() implements Command {}

  record Several(List<Command> commands) implements Command {}

  record Confirm() implements Verdict {}

  record Reject() implements Verdict {}

  record Changed() {}

  private static final class Order extends ReplicatedEntity<Command, Changed, Integer> {
    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public Effect<Changed> onCommand(Integer count, Command command) {
      return Effect.persist(new Changed());
    }

    @Override
    public Integer onEvent(Integer count, Changed event, EventContext context) {
      return count + 1;
    }
  }

  private static final EntityType<Command, Changed, Integer> OPEN =
      EntityType.of("order", Order::new);

  private final HostedType<Command, Changed, Integer> type =
      HostedType.of(OPEN.internal(Verdict.class));

  private Command parse(String name, String json) {
    return type.command(
        name, Fields.of("the command", Json.read(json.replace('\'', '"').getBytes(UTF_8))));
  }

  @Test
  void theCommandsOfAnInternalInterfaceAreUnknown() {
    assertThat(HostedType.of(OPEN).commands()).contains("confirm", "reject");
    assertThat(type.commands()).containsExactly("place", "several");
    assertThatThrownBy(() -> parse("confirm", "{}"))
        .isInstanceOf(BadInputException.class)
        .hasMessageEndingWith("no command 'confirm'; supported commands: place, several");
  }

  @Test
  void anotherCommandCannotContainOne() {
    assertThat(parse("several", "{'commands':[{'@type':'place'}]}"))
        .isEqualTo(new Several(List.of(new Place())));
    assertThatThrownBy(() -> parse("several", "{'commands':[{'@type':'confirm'}]}"))
        .isInstanceOf(BadInputException.class)
        .hasMessageContaining("internal command");
    assertThat(Form.of(fields -> type.command("several", fields)).schema(Map.of()).toString())
        .contains("place")
        .doesNotContain("confirm", "reject");
  }
}
