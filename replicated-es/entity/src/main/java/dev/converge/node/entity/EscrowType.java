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
import org.jspecify.annotations.Nullable;

/** {@code escrow}: see {@link Escrow}. A Java device registers it with {@code EdgeConfig.type}. */
public final class EscrowType implements HostedType<EscrowCommand, EscrowEvent, EscrowState> {
  @Override
  public EntityType<EscrowCommand, EscrowEvent, EscrowState> type() {
    return Escrow.TYPE;
  }

  @Override
  public EscrowCommand command(String name, Fields fields) {
    return switch (name) {
      case "add" -> {
        long amount = amount(fields);
        String home = optional(fields, "home");
        yield home == null
            ? new EscrowCommand.Add(amount)
            : new EscrowCommand.Deliver(amount, home);
      }
      case "take" -> new EscrowCommand.Take(amount(fields));
      case "return" -> {
        long amount = amount(fields);
        String sale = optional(fields, "sale");
        yield sale == null
            ? new EscrowCommand.Return(amount)
            : new EscrowCommand.ReturnSale(amount, sale);
      }
      case "writeOff" -> {
        long amount = amount(fields);
        String sale = optional(fields, "sale");
        yield sale == null
            ? new EscrowCommand.WriteOff(amount)
            : new EscrowCommand.WriteOffSale(amount, sale);
      }
      case "transfer" -> {
        long amount = amount(fields);
        String to = fields.nonEmptyText("to");
        String sale = optional(fields, "sale");
        yield sale == null
            ? new EscrowCommand.Transfer(amount, to)
            : new EscrowCommand.TransferSale(amount, sale, to);
      }
      case "setHome" -> new EscrowCommand.SetHome(optional(fields, "home"));
      case "close" -> new EscrowCommand.Close();
      case "reopen" -> new EscrowCommand.Reopen();
      case "acquire" -> new EscrowCommand.Acquire(amount(fields));
      case "release" -> new EscrowCommand.Release(amount(fields));
      default -> throw HostedType.unknownCommand("escrow", name, String.join(", ", commands()));
    };
  }

  private static @Nullable String optional(Fields fields, String name) {
    return fields.offers(name, Schemas::text) ? fields.nonEmptyText(name) : null;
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
    return List.of(
        "add",
        "take",
        "return",
        "acquire",
        "release",
        "writeOff",
        "transfer",
        "setHome",
        "close",
        "reopen");
  }

  @Override
  public ObjectNode stateSchema() {
    ObjectNode schema =
        Schemas.object(
            Map.of(
                "added", Schemas.integer(),
                "sold", Schemas.integer(),
                "writtenOff", Schemas.integer(),
                "transferred", Schemas.integer(),
                "available", Schemas.integer(),
                "oversold", Schemas.integer(),
                "closed", Schemas.flag(),
                "shares", Schemas.map(Schemas.integer())));
    schema.withObjectProperty("properties").set("home", Schemas.text());
    return schema;
  }

  @Override
  public JsonNode state(EscrowState state) {
    ObjectNode node =
        Json.object()
            .put("added", number(state.added()))
            .put("sold", number(state.sold()))
            .put("writtenOff", number(state.writtenOff()))
            .put("transferred", number(state.transferred()))
            .put("available", number(state.available()))
            .put("oversold", number(state.oversold()))
            .put("closed", state.closed());
    return with(node, "home", state.home()).set("shares", numbers(state.shares()));
  }

  @Override
  public JsonNode event(EscrowEvent event) {
    if (event instanceof EscrowEvent.Added it) {
      return with(event("added", it, it.amount()), "home", it.home());
    } else if (event instanceof EscrowEvent.Taken it) {
      return with(event("taken", it, it.amount()), "hold", it.hold());
    } else if (event instanceof EscrowEvent.Returned it) {
      return with(with(event("returned", it, it.amount()), "holder", it.by()), "sale", it.sale());
    } else if (event instanceof EscrowEvent.Acquired it) {
      return event("acquired", it, it.amount());
    } else if (event instanceof EscrowEvent.Released it) {
      return event("released", it, it.amount());
    } else if (event instanceof EscrowEvent.WrittenOff it) {
      return event("writtenOff", it, it.amount());
    } else if (event instanceof EscrowEvent.Transferred it) {
      return event("transferred", it, it.amount()).put("to", it.to());
    } else if (event instanceof EscrowEvent.Unsold it) {
      String name = it.to() == null ? "writtenOff" : "transferred";
      return with(event(name, it, it.amount()), "to", it.to()).put("sale", it.sale());
    } else if (event instanceof EscrowEvent.Held it) {
      return event("held", it, it.amount()).put("hold", it.hold());
    } else if (event instanceof EscrowEvent.Freed it) {
      return event("freed", it, it.amount()).put("hold", it.hold());
    } else if (event instanceof EscrowEvent.HomeSet it) {
      return with(event("homeSet", it), "home", it.home());
    } else if (event instanceof EscrowEvent.HandedOver) {
      return event("handedOver", event);
    } else if (event instanceof EscrowEvent.Closed) {
      return event("closed", event);
    } else if (event instanceof EscrowEvent.Reopened) {
      return event("reopened", event);
    } else if (event instanceof EscrowEvent.Reclaimed) {
      return event("reclaimed", event);
    }
    EscrowEvent.Distributed it = (EscrowEvent.Distributed) event;
    ObjectNode node = event("distributed", it);
    node.set("given", numbers(it.given()));
    return node.set("covered", numbers(it.covered()));
  }

  private static ObjectNode event(String name, EscrowEvent event) {
    return Json.object().put("event", name).put("holder", event.holder());
  }

  private static ObjectNode event(String name, EscrowEvent event, long amount) {
    return event(name, event).put("amount", number(amount));
  }

  private static ObjectNode with(ObjectNode node, String field, @Nullable String value) {
    return value == null ? node : node.put(field, value);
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
