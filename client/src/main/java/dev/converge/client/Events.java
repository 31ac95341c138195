package dev.converge.client;

import java.util.Optional;

/** Puts the lines of Server-Sent Events together. For one thread at a time. */
final class Events {
  private String id = "";
  private String name = "";
  private final StringBuilder data = new StringBuilder();

  /**
   * One event.
   *
   * @param name empty for most
   */
  record Event(String id, String name, String data) {}

  /** Returns the event that ends with this line, if one does. */
  Optional<Event> take(String line) {
    if (line.isEmpty()) {
      Event event = new Event(id, name, data.toString());
      name = "";
      data.setLength(0);
      return event.data().isEmpty() ? Optional.empty() : Optional.of(event);
    }
    int colon = line.indexOf(':');
    String field = colon < 0 ? line : line.substring(0, colon);
    String value = colon < 0 ? "" : line.substring(colon + 1).strip();
    switch (field) {
      case "id" -> id = value;
      case "event" -> name = value;
      case "data" -> data.append(data.isEmpty() ? "" : "\n").append(value);
      default -> {
        // A heartbeat, or a field of later versions.
      }
    }
    return Optional.empty();
  }

  /** Returns the id to resume from, counting events without data too. */
  String id() {
    return id;
  }
}
