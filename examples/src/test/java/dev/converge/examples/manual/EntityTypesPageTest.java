package dev.converge.examples.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.testkit.EntityLaws;
import dev.converge.examples.manual.Hall.Booked;
import dev.converge.examples.manual.Hall.Event;
import dev.converge.examples.manual.Hall.Released;
import dev.converge.examples.manual.Hall.State;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The seats of the page on entity types, with the outcomes that it describes. */
class EntityTypesPageTest {
  private static final class HallWithRule extends Hall {
    @Override
    public ConflictResolver<State, Event> conflicts() {
      return Resolvers.among(Booked.class, Resolvers.firstWriterWins(Booked::seat));
    }
  }

  private static final EntityType<Event, Event, State> GUARDED =
      EntityType.of("hall", Hall::new).withStates();
  private static final EntityType<Event, Event, State> RULED =
      EntityType.of("hall", HallWithRule::new).withStates();

  private static final Event ADA = new Booked("7", "ada");
  private static final Event BOB = new Booked("7", "bob");

  /** Runs commands on the two sides of a network partition, first on one and then on the other. */
  private static Map<String, String> holders(
      EntityType<Event, Event, State> type, List<Event> first, List<Event> second) {
    var kit = EntityTestKit.of(type, "a", "b");
    first.forEach(kit.at("a")::run);
    second.forEach(kit.at("b")::run);
    kit.deliverAll().assertConverged();
    return kit.at("a").state().holders();
  }

  @Test
  void theLosersReleaseLeavesTheWinnersBooking() {
    for (var type : List.of(GUARDED, RULED)) {
      assertThat(holders(type, List.of(ADA), List.of(BOB, new Released("7", "bob"))))
          .isEqualTo(Map.of("7", "ada"));
    }
  }

  @Test
  void onlyTheRuleDiscardsABookingWhoseSeatIsFreeAgain() {
    List<Event> ada = List.of(ADA, new Released("7", "ada"));

    assertThat(holders(GUARDED, ada, List.of(BOB))).isEqualTo(Map.of("7", "bob"));
    assertThat(holders(RULED, ada, List.of(BOB))).isEmpty();
  }

  @Test
  void theHandlerAcceptsEveryEventInEveryState() {
    EntityLaws.of(GUARDED)
        .histories(50)
        .events(random -> {
          String holder = random.nextBoolean() ? "ada" : "bob";
          return random.nextBoolean() ? new Booked("7", holder) : new Released("7", holder);
        })
        .check();
  }
}
