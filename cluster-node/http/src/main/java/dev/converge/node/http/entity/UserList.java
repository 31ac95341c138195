package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.rules.ReadableEntities;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * One list of the entities that a user may read. A cursor is always the id of such an entity.
 * Single-threaded; blocks on the database.
 */
final class UserList {
  private final ReadableEntities readable;
  private final List<String> listed = new ArrayList<>();
  private boolean hasMore;
  private long count;

  UserList(ReadableEntities readable) {
    this.readable = readable;
  }

  long count(Predicate<String> isCounted) {
    readable.visit(
        "",
        id -> {
          count += readable.confirms(id) && isCounted.test(id) ? 1 : 0;
          return true;
        });
    return count;
  }

  ObjectNode ids(String after, int limit) {
    // Each id costs the read of a state, so the time limit of a page of states applies.
    long start = System.nanoTime();
    BooleanSupplier isLate = () -> System.nanoTime() - start > StatePage.MAX_TIME.toNanos();
    Optional<String> next = fill(after, limit, isLate, readable::confirms);
    ObjectNode body = Json.object();
    body.set("ids", Json.tree(listed));
    return body.put("next", next.orElse(null));
  }

  <S> ObjectNode states(ListHost host, HostedType<?, ?, S> type, String after, int limit) {
    StatePage page = new StatePage();
    Predicate<String> add =
        id ->
            page.load(
                type,
                id,
                () -> host.peek(type.type(), id).filter(state -> readable.includes(id, state)));
    return page.end(fill(after, limit, page::isFull, add));
  }

  /**
   * Offers proposals to {@code add} until the page is full, and returns the next cursor.
   *
   * @param add returns whether the user may read the entity
   */
  private Optional<String> fill(
      String after, int limit, BooleanSupplier isFull, Predicate<String> add) {
    readable.visit(
        after,
        id -> {
          hasMore = listed.size() == limit || (!listed.isEmpty() && isFull.getAsBoolean());
          if (!hasMore && add.test(id)) {
            listed.add(id);
          }
          return !hasMore;
        });
    return hasMore ? Optional.of(listed.getLast()) : Optional.empty();
  }
}
