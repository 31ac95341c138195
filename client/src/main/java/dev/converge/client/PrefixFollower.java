package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.client.StoreClient.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Follows the keys with a prefix over all connections: a key that went while nobody was connected
 * is not among those that a node tells of at the beginning, and the listener hears that it is gone.
 */
final class PrefixFollower implements Follower {
  /** The event that follows the initial values of a connection. */
  static final String END_OF_FIRST_ROUND = "present";

  private final Consumer<Value> listener;

  /** The keys that the listener believes to exist. */
  private final Set<String> known = new TreeSet<>();

  private final Set<String> toldSinceConnecting = new HashSet<>();
  private boolean isFirstRound;

  PrefixFollower(Consumer<Value> listener) {
    this.listener = listener;
  }

  @Override
  public void connects() {
    toldSinceConnecting.clear();
    isFirstRound = true;
  }

  @Override
  public void take(String name, JsonNode data) {
    if (name.isEmpty()) {
      if (isFirstRound) {
        toldSinceConnecting.add(data.path("key").asText());
      }
      tell(Value.of(data));
    } else if (isFirstRound && name.equals(END_OF_FIRST_ROUND)) {
      List<String> gone = known.stream().filter(key -> !toldSinceConnecting.contains(key)).toList();
      gone.forEach(key -> tell(new Value(key, "", NullNode.getInstance())));
      toldSinceConnecting.clear();
      isFirstRound = false;
    }
  }

  private void tell(Value value) {
    listener.accept(value);
    if (value.type().isEmpty()) {
      known.remove(value.key());
    } else {
      known.add(value.key());
    }
  }
}
