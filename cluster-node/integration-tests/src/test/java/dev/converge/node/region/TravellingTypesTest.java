package dev.converge.node.region;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.entity.internal.builtin.TextType;
import dev.converge.entity.internal.builtin.ValueType;
import dev.converge.entity.internal.builtin.YDocType;
import dev.converge.entity.internal.telemetry.Segment;
import dev.converge.node.entity.CartType;
import dev.converge.node.entity.ClaimType;
import dev.converge.node.entity.EscrowType;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EventCodec;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.remote.TypeWire;
import dev.converge.replica.remote.Wire;
import dev.converge.telemetry.TelemetryCommand;
import dev.converge.telemetry.TelemetryType;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Which commands and states can be sent between workers. */
class TravellingTypesTest {
  private static <T> T sent(Wire<T> wire, T value) {
    byte[] bytes = wire.write(new BinaryWriter(), value).toByteArray();
    return wire.read(new BinaryReader(bytes, DecodingLimits.INPUT_SIZE));
  }

  private static <C> void assertTravels(HostedType<C, ?, ?> type, String... commands) {
    Wire<C> wire = TypeWire.of(type.type()).commands();
    for (String text : commands) {
      Fields fields = Fields.of("test", Json.read(text.replace('\'', '"').getBytes(UTF_8)));
      C command = type.command(fields.text("command"), fields);
      assertThat(sent(wire, command)).isEqualTo(command);
      assertThat(sent(wire, type.madeAt(command, 17))).isEqualTo(type.madeAt(command, 17));
    }
  }

  @Test
  void theCommandsOfTheBuiltInTypesArriveUnchanged() {
    assertTravels(new CounterType(), "{'command':'increment','by':123456789012345678901234567890}");
    assertTravels(
        new CartType(),
        "{'command':'add','item':'tea','quantity':2}",
        "{'command':'remove','item':'tea'}",
        "{'command':'checkout'}");
    assertTravels(
        new DocumentType(
            "note",
            new DocumentPolicy(
                DocumentPolicy.Resolver.LAST_WRITER_WINS,
                DocumentPolicy.OnDeleteUpdate.DELETE_WINS,
                DocumentPolicy.OnCreateCreate.MERGE)),
        "{'command':'patch','fields':{'a':null,'b':[1,2.5,{'c':1e30}],'d':'x'}}",
        "{'command':'replace','fields':{}}",
        "{'command':'edit','edits':[{'op':'increment','path':'a.b','value':0.1}]}",
        "{'command':'delete'}");
    assertTravels(new TextType(), "{'command':'splice','index':0,'text':'hi','author':'bob'}");
    assertTravels(
        new YDocType(), "{'command':'add','id':'u','pieces':2,'bytes':'AAAA','replaces':['v']}");
    assertTravels(new EscrowType(), "{'command':'take','amount':2}");
    assertTravels(new ClaimType(), "{'command':'take','owner':'ada'}");
    assertTravels(new ValueType(), "{'command':'do','type':'orset','op':'add','element':3}");
    Wire<TelemetryCommand> telemetry = TypeWire.of(TelemetryType.TYPE).commands();
    for (TelemetryCommand command :
        List.of(
            new TelemetryCommand.Append(new Segment(new byte[] {1, 2})),
            new TelemetryCommand.Remove(new UUID(3, -4)))) {
      assertThat(sent(telemetry, command)).isEqualTo(command);
    }
  }

  private interface Open {}

  private static class Idle<C, S> extends ReplicatedEntity<C, String, S> {
    @Override
    public S emptyState() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Effect<String> onCommand(S state, C command) {
      return Effect.none();
    }

    @Override
    public S onEvent(S state, String event, EventContext context) {
      return state;
    }
  }

  @Test
  void aTypeIsRefusedWithTheRemedyUnlessItDeclaresTheMissingCodec() {
    EntityType<Open, String, String> commands =
        EntityType.of("a", String.class, id -> new Idle<Open, String>() {});
    EntityType<String, String, Open> states =
        EntityType.of("b", String.class, id -> new Idle<String, Open>() {});
    EntityType<String, String, String> generic =
        EntityType.of("c", String.class, id -> new Idle<>());

    assertThatThrownBy(() -> TypeWire.of(commands))
        .hasMessageContainingAll("commands of entity type 'a'", "make it sealed", "withCommands");
    assertThatThrownBy(() -> TypeWire.of(states))
        .hasMessageContainingAll("states of entity type 'b'", "withStates");
    assertThatThrownBy(() -> TypeWire.of(generic)).hasMessageContaining("does not specify");
    TypeWire<String, String, String> declared =
        TypeWire.of(generic.withCommands(EventCodec.cbor(String.class)).withStates(String.class));
    assertThat(sent(declared.commands(), "go")).isEqualTo("go");
    assertThat(declared.readState(declared.state("gone"))).isEqualTo("gone");
  }
}
