package dev.converge.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.timer.ReactingShop;
import dev.converge.node.timer.ReactingShop.Confirm;
import dev.converge.node.timer.ReactingShop.Place;
import dev.converge.node.timer.ReactingShop.Step;
import dev.converge.node.types.GuardedType;
import dev.converge.pekko.EntityType;
import java.util.List;
import org.junit.jupiter.api.Test;

/** HTTP and the device gateway hide an internal command even if a custom parser accepts it. */
class GuardedCommandsTest {
  private static final class Custom implements HostedType<Step, Step, Integer> {
    @Override
    public EntityType<Step, Step, Integer> type() {
      return ReactingShop.OPEN.internal(Confirm.class);
    }

    @Override
    public Step command(String name, Fields fields) {
      return name.equals("confirm") ? new Confirm() : new Place();
    }

    @Override
    public List<String> commands() {
      return List.of("confirm", "place");
    }

    @Override
    public JsonNode state(Integer state) {
      return Json.tree(state);
    }

    @Override
    public JsonNode event(Step event) {
      return Json.object();
    }
  }

  @Test
  void anInternalCommandIsNeitherListedNorAccepted() {
    HostedType<Step, Step, Integer> type = GuardedType.of(new Custom());
    Fields none = Fields.of("the command", Json.object());
    assertThat(type.commands()).containsExactly("place");
    assertThat(type.command("place", none)).isEqualTo(new Place());
    assertThatThrownBy(() -> type.command("confirm", none))
        .isInstanceOf(BadInputException.class)
        .hasMessageEndingWith("no command 'confirm'; supported commands: place");
  }
}
