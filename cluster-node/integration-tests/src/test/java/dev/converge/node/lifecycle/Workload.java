package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Random commands, and the entities they go to. */
final class Workload {
  static final List<String> LEDGERS = List.of("ledger/a", "ledger/b", "ledger/c");

  /** Entities of the built-in types, which devices have too. */
  static final List<String> SHARED =
      List.of(
          "cart/a",
          "cart/b",
          "contract/a",
          "contract/b",
          "offer/a",
          "offer/b",
          "note/a",
          "note/b",
          "note/c",
          "note/d",
          "counter/a");

  private static final List<String> ITEMS = List.of("tea", "milk");

  private final Random random;
  private final Oracle oracle;
  private int reference;

  Workload(Random random, Oracle oracle) {
    this.random = random;
    this.oracle = oracle;
  }

  <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  /** Returns those of the entities that an author who has seen {@code seen} would write to. */
  List<String> writable(List<String> entities, BitSet seen) {
    List<String> writable = new ArrayList<>(entities);
    writable.removeIf(entity -> oracle.isErased(entity) || oracle.isDeleted(entity, seen));
    return writable;
  }

  /** Returns up to three of the entities, with one id and so in one partition. */
  List<String> related(List<String> entities) {
    String id = pick(List.of("/a", "/b"));
    List<String> related = new ArrayList<>(entities);
    related.removeIf(entity -> !entity.endsWith(id));
    Collections.shuffle(related, random);
    return related.subList(0, Math.min(3, related.size()));
  }

  /** Returns a command of the given version of the application, maybe one that removes data. */
  JsonNode command(String entity, int version) {
    if (entity.startsWith("cart/") && random.nextInt(5) < 2) {
      return json("{'command':'remove','item':'%s'}", pick(ITEMS));
    }
    if (entity.startsWith("note/") && random.nextInt(6) == 0) {
      return json("{'command':'delete'}");
    }
    if (entity.startsWith("ledger/") && version >= Ledgers.WITH_REFUNDS && random.nextInt(4) == 0) {
      return json("{'command':'refund','reference':%s,'cents':%s}", ++reference, amount());
    }
    return addition(entity, version);
  }

  /** Returns a command that adds or changes data. */
  JsonNode addition(String entity, int version) {
    if (entity.startsWith("cart/")) {
      return json("{'command':'add','item':'%s','quantity':%s}", pick(ITEMS), amount());
    }
    if (entity.startsWith("counter/")) {
      return json("{'command':'increment','by':%s}", amount());
    }
    if (entity.startsWith("ledger/")) {
      ObjectNode post = json("{'command':'post','reference':%s,'cents':%s}", ++reference, amount());
      if (version >= Ledgers.WITH_CASH_TIPS) {
        post.put("cashTip", amount());
      }
      return version >= Ledgers.WITH_TIPS ? post.put("tip", amount()) : post;
    }
    String field = entity.startsWith("note/") ? pick(List.of("title", "text")) : "price";
    return json("{'command':'patch','fields':{'%s':%s}}", field, random.nextInt(1_000_000));
  }

  private int amount() {
    return 1 + random.nextInt(9);
  }
}
