package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.rules.ReadableEntities;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityUnavailableException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;

/** A page of a list with states. For one thread at a time. */
final class StatePage {
  /** Ends a page of slow folds, so that a request holds a shared thread only briefly. */
  static final Duration MAX_TIME = Duration.ofSeconds(1);

  /** The number of states that a worker fetches from the others at a time. */
  private static final int READ_AHEAD = 8;

  private final ObjectNode body = Json.object();
  private final PageBudget budget = new PageBudget();
  private final long start = System.nanoTime();

  StatePage() {
    body.putArray("ids");
    body.putArray("entities");
  }

  /**
   * Renders as many of the entities as fit a page, except deleted documents. Blocks on the
   * database.
   *
   * @param hasMore whether other ids may follow {@code ids}
   */
  static <S> ObjectNode read(
      ListHost host, HostedType<?, ?, S> type, List<String> ids, boolean hasMore) {
    StatePage page = new StatePage();
    int count = 0;
    Queue<Supplier<Optional<S>>> ahead = new ArrayDeque<>();
    for (String id : ids) {
      while (ahead.size() < READ_AHEAD && count + ahead.size() < ids.size()) {
        ahead.add(host.peekLater(type.type(), ids.get(count + ahead.size())));
      }
      page.load(type, id, ahead.remove());
      count++;
      if (page.isFull()) {
        break;
      }
    }
    boolean isLast = count == ids.size() && !hasMore;
    return page.end(isLast ? Optional.empty() : Optional.of(ids.get(count - 1)));
  }

  boolean isFull() {
    return budget.isSpent() || System.nanoTime() - start > MAX_TIME.toNanos();
  }

  /**
   * Adds an entity. One that cannot be read must not hide those after it, so the page reports it.
   *
   * @return false if {@code read} gave no state
   */
  <S> boolean load(HostedType<?, ?, S> type, String id, Supplier<Optional<S>> read) {
    return load(type, id, Json.object(), read);
  }

  /** Adds an entity with further fields, which {@code read} may fill. */
  <S> boolean load(
      HostedType<?, ?, S> type, String id, ObjectNode more, Supplier<Optional<S>> read) {
    try {
      Optional<S> state = read.get();
      state.filter(it -> !isDeleted(it)).ifPresent(it -> add(id, type.state(it), more));
      return state.isPresent();
    } catch (EntityDamagedException e) {
      report(id, Problem.of(e));
    } catch (EntityUnavailableException e) {
      if (!ReadableEntities.isCausedByEntity(e)) {
        throw e;
      }
      report(id, Problem.of(e));
    } catch (FoldException | UserCodeException e) {
      // Problem.of would log a stack trace for each of thousands of entities.
      report(id, new Problem(ProblemType.CODE_FAILED, String.valueOf(e.getMessage())));
    }
    return true;
  }

  static boolean isDeleted(Object state) {
    return state instanceof Document.State document && document.status() == Document.Status.DELETED;
  }

  void add(String id, JsonNode state) {
    add(id, state, Json.object());
  }

  private void add(String id, JsonNode state, ObjectNode more) {
    ObjectNode entity = Json.object().put("id", id);
    entity.set("state", state);
    entity.setAll(more);
    body.withArrayProperty("ids").add(budget.spend(Json.text(id)));
    body.withArrayProperty("entities").add(budget.spend(entity));
  }

  private void report(String id, Problem problem) {
    ObjectNode entry = Json.object().put("id", id);
    entry.set("problem", problem.json());
    body.withArrayProperty("problems").add(budget.spend(entry));
  }

  /** Returns the document, with the cursor of the next page. */
  ObjectNode end(Optional<String> next) {
    return body.put("next", next.orElse(null));
  }
}
