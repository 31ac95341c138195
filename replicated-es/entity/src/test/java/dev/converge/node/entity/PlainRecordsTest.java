package dev.converge.node.entity;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.testkit.EntityLaws;
import dev.converge.entity.internal.json.Form;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EventCodec;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.StateCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An entity of records and sealed interfaces without annotations, casts or type witnesses. */
class PlainRecordsTest {
  sealed interface Event {}

  enum Size {
    SMALL,
    LARGE
  }

  sealed interface Payment {}

  record Card(int cents) implements Payment {}

  record Cash(int cents) implements Payment {}

  record Booked(String seat, int people) implements Event {
    Booked {
      if (people < 1) {
        throw new IllegalArgumentException("at least one person");
      }
    }
  }

  record Paid(List<Payment> by, LocalDate on, Optional<Size> size) implements Event {}

  @JsonTypeName("wipe")
  record Cleaned(String seat) implements Event {}

  record Closed() implements Event {}

  private static final class Hall extends ReplicatedEntity<Event, Event, Set<Event>> {
    @Override
    public Set<Event> emptyState() {
      return Set.of();
    }

    @Override
    public Effect<Event> onCommand(Set<Event> state, Event command) {
      if (state.contains(new Closed())) {
        return Effect.refuse("closed");
      }
      return state.contains(command) ? Effect.none() : Effect.persist(command);
    }

    @Override
    public Set<Event> onEvent(Set<Event> state, Event event, EventContext context) {
      return Stream.concat(state.stream(), Stream.of(event)).collect(Collectors.toSet());
    }

    @Override
    public ConflictResolver<Set<Event>, Event> conflicts() {
      return Resolvers.inTurn(
          List.of(
              Resolvers.among(Booked.class, Resolvers.byPriority(Booked::seat, Booked::people)),
              Resolvers.among(Cleaned.class, Resolvers.firstWriterWins(Cleaned::seat))));
    }
  }

  private static class Idle<C, E, S> extends ReplicatedEntity<C, E, List<S>> {
    @Override
    public List<S> emptyState() {
      return List.of();
    }

    @Override
    public Effect<E> onCommand(List<S> state, C command) {
      return Effect.none();
    }

    @Override
    public List<S> onEvent(List<S> state, E event, EventContext context) {
      return state;
    }
  }

  private static final EntityType<Event, Event, Set<Event>> TYPE =
      EntityType.of("hall", Hall::new).withStates();
  private static final HostedType<Event, Event, Set<Event>> HOSTED = HostedType.of(TYPE);
  private static final Paid PAID =
      new Paid(List.of(new Cash(5)), LocalDate.of(2027, 1, 2), Optional.empty());

  private static JsonNode json(String text) {
    return Json.read(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  private static <C> C command(HostedType<C, ?, ?> type, String name, String fields) {
    return type.command(name, Fields.of("the body", json(fields)));
  }

  @Test
  void eventsAndStatesAreReadBack() {
    Set<Event> all = Set.of(new Booked("A1", 2), PAID, new Cleaned("A1"), new Closed());
    for (Event event : all) {
      assertThat(EventCodec.cbor(Event.class).decode(TYPE.events().encode(event))).isEqualTo(event);
    }
    StateCodec<Set<Event>> states = Objects.requireNonNull(TYPE.states());
    assertThat(states.decode(states.encode(all))).isEqualTo(all);
  }

  @Test
  void storedBytesAreThoseOfTheFormatsPage() {
    byte[] golden =
        HexFormat.of()
            .parseHex(
                "bf6540747970656470616964"
                    + "62627981bf65407479706564636173686563656e747305ff"
                    + "626f6e6a323032372d30312d3032"
                    + "6473697a65f6ff");
    assertThat(TYPE.events().encode(PAID)).isEqualTo(golden);
    assertThat(TYPE.events().decode(golden)).isEqualTo(PAID);
  }

  record Till(Cash cash, @JsonDeserialize(as = Card.class) Payment card) {}

  @Test
  void typesThatJacksonReadsByItselfKeepTheirBytes() throws IOException {
    Till till = new Till(new Cash(1), new Card(2));
    assertThat(EventCodec.cbor(Till.class).encode(till))
        .isEqualTo(new CBORMapper().writeValueAsBytes(till));
  }

  @Test
  void setsOfSubtypesWithEqualFieldsHaveOneOrder() {
    StateCodec<Set<Payment>> codec = StateCodec.cbor(new TypeReference<>() {});
    assertThat(codec.encode(new LinkedHashSet<>(List.of(new Card(1), new Cash(1)))))
        .isEqualTo(codec.encode(new LinkedHashSet<>(List.of(new Cash(1), new Card(1)))));
  }

  @Test
  void commandsStatesAndEventsHaveTheJsonOfTheirRecords() {
    assertThat(HOSTED.commands()).containsExactly("booked", "closed", "paid", "wipe");
    assertThat(command(HOSTED, "closed", "{}")).isEqualTo(new Closed());
    assertThat(command(HOSTED, "wipe", "{'seat':''}")).isEqualTo(new Cleaned(""));
    String fields = "'by':[{'@type':'cash','cents':5}],'on':'2027-01-02'";
    assertThat(command(HOSTED, "paid", "{" + fields + "}")).isEqualTo(PAID);
    JsonNode shown = json("{'@type':'paid'," + fields + "}");
    assertThat(HOSTED.event(PAID).toString()).isEqualTo(shown.toString());
    assertThat(HOSTED.state(Set.of(PAID)).toString()).isEqualTo("[" + shown + "]");
  }

  @Test
  void annotatedSubtypesKeepTheirNames() {
    var hosted =
        HostedType.of(EntityType.of("x", () -> new Idle<Tree, Tree, Tree>() {}).withStates());
    assertThat(command(hosted, "fork", "{'to':[{'is':'fork','to':[]}]}"))
        .isEqualTo(new Branch(List.of(new Branch(List.of()))));
    assertThat(hosted.stateSchema().at("/items/oneOf/0/required")).isEqualTo(json("['to','is']"));
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
  @JsonSubTypes(@JsonSubTypes.Type(value = Branch.class, name = "fork"))
  interface Tree {}

  record Branch(@JsonProperty("to") List<Tree> children) implements Tree {}

  @Test
  void commandsDescribeTheirFields() {
    JsonNode schema = Form.of(fields -> HOSTED.command("paid", fields)).schema(Map.of());
    assertThat(schema.get("required")).isEqualTo(json("['by','on']"));
    assertThat(schema.at("/properties/on/format").asText()).isEqualTo("date");
    assertThat(schema.at("/properties/size/enum")).isEqualTo(json("['SMALL','LARGE']"));
    assertThat(schema.at("/properties/by/items/oneOf/1/properties/@type/enum"))
        .isEqualTo(json("['cash']"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          book   | {}                                | supported commands: booked, closed, paid, wipe
          booked | {'seat':'A'}                      | 'people' is missing
          booked | {'seat':null,'people':1}          | 'seat' of command 'booked' is missing or null
          booked | {'seat':1,'people':1}             | "string"
          booked | {'seat':'A','people':'1'}         | "integer"
          booked | {'seat':'A','people':1.5}         | "integer"
          booked | {'seat':'A','people':4294967297}  | out of range
          booked | {'seat':'A','people':0}           | at least one person
          paid   | {'by':[],'on':'soon'}             | "date"
          paid   | {'by':[],'on':''}                 | 'on'
          paid   | {'by':[],'on':' '}                | 'on'
          paid   | {'by':[null],'on':'2027-01-02'}   | 'by.0'
          paid   | {'by':[{'@type':'cash'}],'on':'2027-01-02'}                 | 'by.0.cents'
          paid   | {'by':[{'@type':'cash','cents':1,'x':1}],'on':'2027-01-02'} | is unknown
          paid   | {'by':[{'@type':'closed'}],'on':'2027-01-02'}               | "card"
          paid   | {'by':[],'on':'2027-01-02','size':'HUGE'}                   | "SMALL"
          """)
  void badCommandsAreRefusedInTheClientsTerms(String name, String fields, String message) {
    assertThatThrownBy(() -> command(HOSTED, name, fields))
        .isInstanceOf(BadInputException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("PlainRecordsTest");
  }

  interface Open {}

  record Holder(List<Open> all) {}

  record Basket(int items) {
    public boolean isEmpty() {
      return items == 0;
    }
  }

  static final class Point {
    public final int sum;

    Point(int x, int y) {
      sum = x + y;
    }
  }

  static final class Counted {
    private int count;

    public int getCount() {
      return count;
    }
  }

  @Test
  void aGetterWithoutASetterIsNotTakenForAComputedProperty() {
    var states = EntityType.of("x", () -> new Idle<Cash, Cash, Counted>() {}).withStates().states();
    Counted counted = new Counted();
    counted.count = 3;
    assertThat(states.decode(states.encode(List.of(counted))).get(0).getCount()).isEqualTo(3);
  }

  @JsonDeserialize(builder = Tray.Builder.class)
  record Tray(int items) {
    public boolean isEmpty() {
      return items == 0;
    }

    static final class Builder {
      private int items;

      Builder withItems(int count) {
        items = count;
        return this;
      }

      Tray build() {
        return new Tray(items);
      }
    }
  }

  @Test
  void aGetterThatABuilderDoesNotAcceptIsNotStored() {
    var states = EntityType.of("x", () -> new Idle<Cash, Cash, Tray>() {}).withStates().states();
    assertThat(states.decode(states.encode(List.of(new Tray(3))))).containsExactly(new Tray(3));
  }

  @Test
  void aGetterWithoutAFieldIsNotStored() {
    var states = EntityType.of("x", () -> new Idle<Cash, Cash, Basket>() {}).withStates().states();
    List<Basket> baskets = List.of(new Basket(0));
    assertThat(states.encode(baskets)).asString(ISO_8859_1).doesNotContain("empty");
    assertThat(states.decode(states.encode(baskets))).isEqualTo(baskets);
  }

  sealed interface Twins {
    record One() implements Twins {}

    @JsonTypeName("one")
    record Two() implements Twins {}
  }

  @Test
  void definitionsThatCannotWorkSayWhatToChange() {
    assertThatThrownBy(
            () -> HostedType.of(EntityType.of("x", () -> new Idle<Cash, Holder, Cash>() {})))
        .hasMessageContainingAll("$Open", "make it sealed", "@JsonSubTypes");
    assertThatThrownBy(
            () -> HostedType.of(EntityType.of("x", () -> new Idle<Cash, Point, Cash>() {})))
        .hasMessageContainingAll("$Point", "@JsonCreator");
    assertThatThrownBy(
            () -> HostedType.of(EntityType.of("x", () -> new Idle<Cash, Twins, Cash>() {})))
        .hasMessageContainingAll("$Two", "@JsonTypeName");
    assertThatThrownBy(
            () -> HostedType.of(EntityType.of("x", () -> new Idle<Long, Long, Long>() {})))
        .hasMessageContaining("Wrap it in a record");
    assertThatThrownBy(() -> EntityType.of("x", Idle<Cash, Cash, Cash>::new))
        .hasMessageContaining("use a subclass");
    assertThatThrownBy(() -> EventCodec.cbor(Open.class).encode(new Open() {}))
        .hasMessageContaining("make it sealed");
  }

  @Test
  void theTestKitTakesTheEntityAndSubtypesAreRivalsOfEachOtherAlone() {
    var kit = EntityTestKit.of(new Hall(), "a", "b", "c");
    kit.at("a").run(new Booked("A1", 5));
    kit.at("b").run(new Cleaned("A1"));
    kit.at("c").run(new Booked("A1", 2));
    kit.deliverAll().assertConverged();
    assertThat(kit.at("c").state()).containsOnly(new Booked("A1", 5), new Cleaned("A1"));
    assertThat(kit.at("a").run(new Cleaned("A1")).hasNoEvents()).isTrue();
    kit.at("a").run(new Closed());
    assertThat(kit.at("a").run(PAID).refusal()).contains("closed");
  }

  @Test
  void resolversOfSubtypesKeepTheLaws() {
    EntityLaws.of(new Hall().model())
        .events(random ->
            random.nextBoolean() ? new Booked("A", 1 + random.nextInt(3)) : new Cleaned("A"))
        .check();
  }
}
