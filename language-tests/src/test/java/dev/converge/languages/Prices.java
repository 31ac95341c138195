package dev.converge.languages;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.datatype.guava.GuavaModule;
import com.google.common.collect.ImmutableList;
import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.io.IOException;
import org.joda.money.Money;

/** The manual's example of modules. */
final class Prices extends ReplicatedEntity<Prices.Priced, Prices.Priced, Prices.History> {
  record Priced(Money price) {}

  record History(ImmutableList<Money> prices) {}

  static final Module MONEY =
      new SimpleModule()
          .addSerializer(Money.class, ToStringSerializer.instance)
          .addDeserializer(
              Money.class,
              new JsonDeserializer<>() {
                @Override
                public Money deserialize(JsonParser in, DeserializationContext context)
                    throws IOException {
                  return Money.parse(in.getText());
                }
              });

  static final EntityType<Priced, Priced, History> TYPE =
      EntityType.of("prices", Prices::new).withModules(new GuavaModule(), MONEY).withStates();

  @Override
  public History emptyState() {
    return new History(ImmutableList.of());
  }

  @Override
  public Effect<Priced> onCommand(History state, Priced command) {
    return Effect.persist(command);
  }

  @Override
  public History onEvent(History state, Priced event, EventContext context) {
    return new History(
        ImmutableList.<Money>builder().addAll(state.prices()).add(event.price()).build());
  }
}
