package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.node.entity.Document;
import dev.converge.node.entity.HostedType;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.journal.JournalException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A page of a list with states. For one thread at a time. */
final class StatePage {
  /** Ends a page of slow folds, so that a request holds a shared thread only briefly. */
  private static final Duration MAX_TIME = Duration.ofSeconds(1);

  private final ObjectNode body = Json.object();
  private final PageBudget budget = new PageBudget();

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
    long start = System.nanoTime();
    int count = 0;
    for (String id : ids) {
      page.load(host, type, id);
      count++;
      if (page.budget.isSpent() || System.nanoTime() - start > MAX_TIME.toNanos()) {
        break;
      }
    }
    boolean isLast = count == ids.size() && !hasMore;
    return page.end(isLast ? Optional.empty() : Optional.of(ids.get(count - 1)));
  }

  /** An entity that cannot be read must not hide those after it, so the page reports it. */
  private <S> void load(ListHost host, HostedType<?, ?, S> type, String id) {
    try {
      host.peek(type.type(), id)
          .filter(state -> !isDeleted(state))
          .ifPresent(state -> add(id, type.state(state)));
    } catch (EntityDamagedException e) {
      report(id, Problem.of(e));
    } catch (EntityUnavailableException e) {
      if (!concernsOnlyEntity(e)) {
        throw e;
      }
      report(id, Problem.of(e));
    } catch (FoldException | UserCodeException e) {
      // Problem.of would log a stack trace for each of thousands of entities.
      report(id, new Problem(ProblemType.CODE_FAILED, String.valueOf(e.getMessage())));
    }
  }

  /** Tells an incompatible or oversized history from a failure of the journal or partition. */
  private static boolean concernsOnlyEntity(EntityUnavailableException e) {
    return e instanceof IncompatibleDataException
        || (e.getCause() != null && !(e.getCause() instanceof JournalException));
  }

  private static boolean isDeleted(Object state) {
    return state instanceof Document.State document && document.status() == Document.Status.DELETED;
  }

  void add(String id, JsonNode state) {
    ObjectNode entity = Json.object().put("id", id);
    entity.set("state", state);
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
