package dev.converge.node.ddata;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends responses in the order of their requests. Owned by one actor. */
final class ResponseOrder {
  private final Queue<Place> places = new ArrayDeque<>();
  private @Nullable Place firstAtLastCheck;

  private static final class Place {
    @Nullable Runnable send;
    boolean isReleased;
  }

  /** Reserves the next place, and returns what takes the sending of its response. */
  Consumer<Runnable> reserve() {
    Place place = new Place();
    places.add(place);
    return send -> {
      if (place.isReleased) {
        send.run();
        return;
      }
      place.send = send;
      while (!places.isEmpty() && places.element().send != null) {
        release();
      }
    };
  }

  /** Gives up the order if nothing has moved since the last call, so one key cannot stop all. */
  void releaseIfStalled() {
    if (places.peek() == firstAtLastCheck) {
      while (!places.isEmpty()) {
        release();
      }
    }
    firstAtLastCheck = places.peek();
  }

  private void release() {
    Place first = places.remove();
    first.isReleased = true;
    if (first.send != null) {
      first.send.run();
    }
  }
}
