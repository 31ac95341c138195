package dev.converge.node.lifecycle;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/** An entity type that lets a test act in the middle of a node's read, by delaying its JSON. */
final class Memos implements HostedType<Memos.Memo, Memos.Memo, Memos.Memo> {
  /** A command, its event and the resulting state; {@code up} is the id of the parent. */
  record Memo(String team, String up, String text, int size) {}

  /** A command with this text is refused, with a reason that quotes the state. */
  static final String REFUSED = "refused";

  private static final EntityType<Memo, Memo, Memo> TYPE =
      EntityType.of("memo", Memo.class, id -> new Entity());

  private final ConcurrentMap<String, Runnable> actions = new ConcurrentHashMap<>();

  /** Runs an action once, when a node next renders a state with this text. */
  void onState(String text, Runnable action) {
    actions.put("state " + text, action);
  }

  /** Works like {@link #onState} for an event. */
  void onEvent(String text, Runnable action) {
    actions.put("event " + text, action);
  }

  @Override
  public EntityType<Memo, Memo, Memo> type() {
    return TYPE;
  }

  @Override
  public Memo command(String name, Fields fields) {
    String text = fields.text("text");
    return new Memo(fields.text("team"), fields.text("up"), text, text.length());
  }

  @Override
  public JsonNode state(Memo state) {
    return rendered("state", state);
  }

  @Override
  public JsonNode event(Memo event) {
    return rendered("event", event);
  }

  private JsonNode rendered(String kind, Memo memo) {
    Runnable action = actions.remove(kind + " " + memo.text());
    if (action != null) {
      action.run();
    }
    return Json.tree(memo);
  }

  private static final class Entity extends ReplicatedEntity<Memo, Memo, Memo> {
    @Override
    public Memo emptyState() {
      return new Memo("", "", "", 0);
    }

    @Override
    public boolean usesContext() {
      return false;
    }

    @Override
    public Effect<Memo> onCommand(Memo state, Memo command) {
      return command.text().equals(REFUSED)
          ? Effect.refuse("the memo says: " + state.text())
          : Effect.persist(command);
    }

    @Override
    public Memo onEvent(Memo state, Memo event, EventContext context) {
      return event;
    }
  }
}
