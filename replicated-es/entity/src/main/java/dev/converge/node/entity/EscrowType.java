package dev.converge.node.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowCommand;
import dev.converge.escrow.EscrowEvent;
import dev.converge.escrow.EscrowState;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import dev.converge.pekko.EntityType;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;

/** {@code escrow}: see {@link Escrow}. A Java device registers it with {@code EdgeConfig.type}. */
public final class EscrowType implements HostedType<EscrowCommand, EscrowEvent, EscrowState> {
  @Override
  public EntityType<EscrowCommand, EscrowEvent, EscrowState> type() {
    return Escrow.TYPE;
  }

  @Override
  public EscrowCommand command(String name, Fields fields) {
    return switch (name) {
      case "add" -> new EscrowCommand.Add(amount(fields));
      case "take" -> new EscrowCommand.Take(amount(fields));
      case "return" -> new EscrowCommand.Return(amount(fields));
      case "acquire" -> new EscrowCommand.Acquire(amount(fields));
      case "release" -> new EscrowCommand.Release(amount(fields));
      default -> throw HostedType.unknownCommand("escrow", name, String.join(", ", commands()));
    };
  }

  private static long amount(Fields fields) {
    BigInteger amount = fields.positive("amount");
    if (amount.compareTo(number(Escrow.MAX_AMOUNT)) > 0) {
      throw new BadInputException("'amount' must be at most " + Escrow.MAX_AMOUNT, "amount");
    }
    return amount.longValue();
  }

  @Override
  public List<String> commands() {
    return List.of("add", "take", "return", "acquire", "release");
  }

  @Override
  public ObjectNode stateSchema() {
    return Schemas.object(
        Map.of(
            "added", Schemas.integer(),
            "sold", Schemas.integer(),
            "available", Schemas.integer(),
            "oversold", Schemas.integer(),
            "shares", Schemas.map(Schemas.integer())));
  }

  @Override
  public JsonNode state(EscrowState state) {
    return Json.object()
        .put("added", number(state.added()))
        .put("sold", number(state.sold()))
        .put("available", number(state.available()))
        .put("oversold", number(state.oversold()))
        .set("shares", numbers(state.shares()));
  }

  @Override
  public JsonNode event(EscrowEvent event) {
    if (event instanceof EscrowEvent.Added it) {
      return event("added", it.holder()).put("amount", number(it.amount()));
    } else if (event instanceof EscrowEvent.Taken it) {
      return event("taken", it.holder()).put("amount", number(it.amount()));
    } else if (event instanceof EscrowEvent.Returned it) {
      return event("returned", it.holder()).put("amount", number(it.amount()));
    } else if (event instanceof EscrowEvent.Acquired it) {
      return event("acquired", it.holder()).put("amount", number(it.amount()));
    } else if (event instanceof EscrowEvent.Released it) {
      return event("released", it.holder()).put("amount", number(it.amount()));
    } else if (event instanceof EscrowEvent.Reclaimed it) {
      return event("reclaimed", it.holder());
    }
    EscrowEvent.Distributed it = (EscrowEvent.Distributed) event;
    ObjectNode node = event("distributed", it.holder());
    node.set("given", numbers(it.given()));
    return node.set("covered", numbers(it.covered()));
  }

  private static ObjectNode event(String name, String holder) {
    return Json.object().put("event", name).put("holder", holder);
  }

  private static ObjectNode numbers(Map<String, Long> units) {
    ObjectNode node = Json.object();
    units.forEach((holder, amount) -> node.put(holder, number(amount)));
    return node;
  }

  private static BigInteger number(long value) {
    return BigInteger.valueOf(value);
  }
}
