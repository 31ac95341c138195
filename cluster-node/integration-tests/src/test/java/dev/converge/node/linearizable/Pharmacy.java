package dev.converge.node.linearizable;

import static dev.converge.node.testing.Waits.done;

import dev.converge.engine.fold.EventContext;
import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowCommand;
import dev.converge.node.ConvergeNode;
import dev.converge.node.testing.Waits;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.batch.Batch;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A quota, an order and its stock, which one batch changes. */
public final class Pharmacy {
  public static final EntityType<Change, Change, Script> SCRIPT =
      EntityType.<Change, Change, Script>of("script", Change.class, _ -> new Prescription())
          .linearizable();

  public static final EntityType<Place, Place, Placed> ORDER =
      EntityType.of("sale", Place.class, _ -> new Order());

  private Pharmacy() {}

  public sealed interface Change {}

  public record Issue(int fills) implements Change {}

  public record Fill(String order) implements Change {}

  /** Has no event, and is refused unless a fill is left. */
  public record Check() implements Change {}

  public record Script(int left, List<String> orders) {}

  public record Place(int packs) {}

  /** The packs of each event that has taken effect. */
  public record Placed(List<Integer> packs) {}

  private static <T> List<T> with(List<T> list, T last) {
    return Stream.concat(list.stream(), Stream.of(last)).toList();
  }

  private static final class Prescription extends ReplicatedEntity<Change, Change, Script> {
    @Override
    public Script emptyState() {
      return new Script(0, List.of());
    }

    @Override
    public Effect<Change> onCommand(Script state, Change command) {
      if (!(command instanceof Issue) && state.left() == 0) {
        return Effect.refuse("used-up", "no fill is left");
      }
      return command instanceof Check ? Effect.none() : Effect.persist(command);
    }

    @Override
    public Script onEvent(Script state, Change event, EventContext context) {
      return switch (event) {
        case Issue(int fills) -> new Script(state.left() + fills, state.orders());
        case Fill(String order) -> new Script(state.left() - 1, with(state.orders(), order));
        case Check() -> state;
      };
    }
  }

  private static final class Order extends ReplicatedEntity<Place, Place, Placed> {
    @Override
    public Placed emptyState() {
      return new Placed(List.of());
    }

    @Override
    public Effect<Place> onCommand(Placed state, Place command) {
      return command.packs() > 99
          ? Effect.refuse("too-many", "at most 99 packs")
          : Effect.persist(command);
    }

    @Override
    public Placed onEvent(Placed state, Place event, EventContext context) {
      if (event.packs() == 13) {
        throw new IllegalStateException("unlucky");
      }
      return new Placed(with(state.packs(), event.packs()));
    }
  }

  /** Returns the batch that fills the script of a shop with an order from that shop's stock. */
  public static Batch sale(String shop, String order, int packs) {
    Batch batch = new Batch();
    batch.add(ORDER, shop + "/" + order, new Place(packs));
    batch.add(SCRIPT, shop + "/rx", new Fill(order));
    batch.add(Escrow.TYPE, shop + "/pills", new EscrowCommand.Take(packs));
    return batch;
  }

  public static <S> S read(ConvergeNode node, EntityType<?, ?, S> type, String id) {
    return done(node.entities().get(type, id).get(ReadLevel.local(), Waits.LIMIT)).state();
  }

  public static CompletableFuture<Void> open(ConvergeNode node, String shop, int fills, int packs) {
    RunOptions patient = RunOptions.DEFAULT.withLimit(Waits.LIMIT);
    return node.entities()
        .get(Escrow.TYPE, shop + "/pills")
        .run(new EscrowCommand.Add(packs), patient)
        .thenCompose(_ -> node.entities().get(SCRIPT, shop + "/rx").run(new Issue(fills), patient))
        .thenAccept(_ -> {})
        .toCompletableFuture();
  }
}
