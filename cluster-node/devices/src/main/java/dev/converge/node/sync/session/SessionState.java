package dev.converge.node.sync.session;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.node.changes.KeySelection;
import dev.converge.pekko.SessionToken;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link GatewaySession}, together with the device's waiting polls and everything else that can
 * end their wait. They share this object's monitor, so that no wake-up is lost between a check and
 * a wait. Waiters are woken outside it. Thread-safe.
 */
public final class SessionState {
  /** A device has one poll, and for a moment the one that it has given up. */
  private static final int MAX_POLLS = 4;

  /** What the gateway keeps for a session's present filters. */
  public interface Attachment {
    /** Is called outside the monitor when the session or its filters end. */
    void close();
  }

  private final GatewaySession session;
  private final SessionStatistics activity;
  private final List<CompletableFuture<Void>> polls = new ArrayList<>(1);

  /** The rooms with unreported changes, and whether the device was evicted from each. */
  private final Map<String, Boolean> changedRooms = new LinkedHashMap<>();

  /** Wakes the socket or stream that pushes for this session. */
  private @Nullable Runnable link;

  private Frame.@Nullable Problem end;
  private volatile @Nullable Attachment attachment;

  SessionState(Frame.Hello hello, SessionStatistics activity) {
    this.session = new GatewaySession(hello);
    this.activity = activity;
  }

  synchronized Frame.Hello hello() {
    return session.hello();
  }

  synchronized boolean hasCode(String type) {
    return session.hasCode(type);
  }

  /** Replaces what the device wants, and wakes the polls for what it wanted before. */
  public void hello(Frame.Hello again, long now) {
    replaceAttachment(() -> {
      session.hello(again);
      activity.hello(again, now);
      return null;
    });
  }

  public @Nullable Attachment attachment() {
    return attachment;
  }

  /** Sets the attachment, or closes it if the session or these filters have ended. */
  public void attach(Attachment next, KeySelection want) {
    replaceAttachment(() -> end == null && !hasReplaced(want) ? next : attachment);
    if (attachment != next) {
      next.close();
    }
  }

  /** Wakes the polls too, since they may depend on the former attachment. */
  private void replaceAttachment(Supplier<@Nullable Attachment> change) {
    Attachment before;
    Attachment after;
    List<CompletableFuture<Void>> woken;
    synchronized (this) {
      before = attachment;
      after = change.get();
      attachment = after;
      woken = List.copyOf(polls);
    }
    if (before != null && before != after) {
      before.close();
    }
    woken.forEach(poll -> poll.complete(null));
  }

  /** Returns whether a hello has come since {@code want} was read. */
  @SuppressWarnings("ReferenceEquality") // each hello makes a new one
  public synchronized boolean hasReplaced(KeySelection want) {
    return session.want() != want;
  }

  synchronized <T extends @Nullable Object> T with(Function<GatewaySession, T> use) {
    return use.apply(session);
  }

  public synchronized void decided(List<Verdict> verdicts) {
    session.decided(verdicts);
    activity.decided(verdicts);
  }

  /** Notes that a majority has these rows. */
  public void safe(SessionToken rows) {
    announce(() -> session.safe(rows));
  }

  public void roomChanged(String room) {
    announce(() -> changedRooms.putIfAbsent(room, false));
  }

  public void evicted(String room) {
    announce(() -> changedRooms.put(room, true));
  }

  /** Withdraws the notice of an eviction, as the device has joined again. */
  public synchronized void joined(String room) {
    changedRooms.remove(room, true);
  }

  public synchronized Map<String, Boolean> takeChangedRooms() {
    Map<String, Boolean> rooms = new LinkedHashMap<>(changedRooms);
    changedRooms.clear();
    return rooms;
  }

  /** Ends the session, and tells the device why if it is listening. */
  public void end(Frame.Problem why) {
    // In one step: a poll that saw only the disconnection would return without the reason.
    announce(() -> {
      end = why;
      activity.disconnected();
    });
    replaceAttachment(() -> null);
  }

  public synchronized Frame.@Nullable Problem end() {
    return end;
  }

  public synchronized boolean hasLink() {
    return link != null;
  }

  /** Moves the session to a link, which is identified by the action that wakes it. */
  public synchronized void attach(Runnable to, String transport) {
    link = to;
    activity.connected(transport);
  }

  /** Returns false if the session has moved to another link. */
  public boolean detach(Runnable from) {
    synchronized (this) {
      if (link != from) {
        return false;
      }
      link = null;
    }
    announce(activity::disconnected); // a waiting poll would hold the socket's memory
    return true;
  }

  private void announce(Runnable change) {
    List<CompletableFuture<Void>> woken;
    Runnable pushing;
    synchronized (this) {
      change.run();
      woken = hasNotifications() ? List.copyOf(polls) : List.of();
      pushing = end == null && changedRooms.isEmpty() ? null : link;
    }
    if (pushing != null) {
      pushing.run();
    }
    woken.forEach(poll -> poll.complete(null));
  }

  /** Returns whether a waiting {@code got} needs a response although no state has changed. */
  public synchronized boolean hasNotifications() {
    return end != null
        || activity.isDisconnected()
        || session.hasNewlySafe()
        || (link == null && !changedRooms.isEmpty());
  }

  /**
   * Completes {@code poll} when there are notifications, or when later polls displace it. The
   * caller must {@linkplain #forget forget} it afterwards.
   */
  public void wakeOnNotification(CompletableFuture<Void> poll) {
    announce(() -> polls.add(poll));
    CompletableFuture<Void> displaced;
    synchronized (this) {
      displaced = polls.size() > MAX_POLLS ? polls.remove(0) : null;
    }
    if (displaced != null) {
      displaced.complete(null);
    }
  }

  /** Returns false if the poll was displaced, and must not wait again. */
  public synchronized boolean forget(CompletableFuture<Void> poll) {
    return polls.removeIf(other -> other == poll);
  }
}
