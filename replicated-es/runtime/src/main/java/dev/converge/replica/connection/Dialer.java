package dev.converge.replica.connection;

import dev.converge.replica.connection.Connection.Message;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.peer.LinkLoad;
import dev.converge.replica.peer.Traffic;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Keeps one outgoing connection open, to a node or to one worker of a region. Thread-safe. */
final class Dialer implements Remote, SocketHandler.Owner {
  private static final Logger LOG = Loggers.of(PeerConnections.class);

  private final LocalEnd local;
  private final String name;
  private final String description;
  private final Consumer<Runnable> onChange;

  /** Guarded by this, like the other fields that are not volatile. */
  private final Caller caller;

  private final CallerSource source = new CallerSource();

  private volatile @Nullable Line line;
  private volatile String trouble = "no connection attempt has been made yet";
  private volatile @Nullable String closedBecause;
  private volatile boolean wasRefused;

  /** The process that has answered at the peer's address. */
  private byte[] knownProcess = LocalEnd.ANY_PROCESS;

  /** The latest attempt, and its address. */
  private @Nullable Handshake handshake;

  private String dialed = "";

  /** The number of failed attempts, which selects the secret to try. */
  private int failures;

  /** The number of refusals of the secret since the last connection. */
  private int refusals;

  /**
   * Creates a dialer that has no address yet.
   *
   * @param description the other end, for the log
   * @param onChange must run the change by which the connection goes up or down
   */
  Dialer(LocalEnd local, String name, String description, Consumer<Runnable> onChange) {
    this.local = local;
    this.name = name;
    this.description = description;
    this.onChange = onChange;
    this.caller = new Caller(local.random());
  }

  @Override
  public synchronized void tick() {
    String address = closedBecause == null ? caller.call(Line.now()) : null;
    if (address != null) {
      List<Secret> secrets = local.secrets();
      Secret secret = secrets.get(Math.floorMod(failures, secrets.size()));
      Handshake mine =
          local
              .greet(name, secret)
              .withProcess(address.equals(caller.address()) ? knownProcess : LocalEnd.ANY_PROCESS);
      handshake = mine;
      dialed = address;
      local.open(address, source.nextFor(address), mine, this);
    }
  }

  @Override
  public synchronized void expectAt(String address) {
    caller.expectAt(address);
  }

  @Override
  public synchronized Optional<String> standardAddress() {
    return Optional.ofNullable(caller.standard());
  }

  @Override
  public synchronized void moved(String address) {
    if (caller.moved(address, Line.now())) {
      knownProcess = LocalEnd.ANY_PROCESS;
    }
  }

  @Override
  public synchronized void callBack(String address, @Nullable InetAddress from) {
    moved(address);
    if (line == null) {
      knownProcess = LocalEnd.ANY_PROCESS; // it may have restarted on the same port
    }
    seenAt(address, from);
  }

  /** Also skips the pause before the next attempt, because the peer is running. */
  @Override
  public synchronized void seenAt(String address, @Nullable InetAddress host) {
    source.seenAt(address, host);
    caller.isThere(Line.now());
  }

  @Override
  public void proved(Line proved) {
    String why = closedBecause;
    if (why != null) {
      proved.close(why);
      return;
    }
    synchronized (this) {
      caller.proved();
      source.proved();
      refusals = 0;
      if (handshake != null && dialed.equals(caller.address())) {
        knownProcess = handshake.process();
      }
    }
    local.mismatches().remove(name);
    local.ownName().admitted();
    LOG.info("{} is connected to {}", local.name(), description);
    onChange.accept(() -> line = proved);
    why = closedBecause;
    if (why != null) { // closed meanwhile, before the line was visible
      proved.close(why);
    }
  }

  @Override
  public void received(Message message) {
    LOG.debug("dropping an unexpected message from {} on an outbound connection", name);
  }

  @Override
  public void ended(Line ended, String why) {
    boolean wasUp = ended.equals(line);
    trouble = why;
    wasRefused = ended.wasClosedByPeer();
    local.recordMismatch(ended);
    NameClaims.Refusal refusal = ended.refusal();
    if (refusal != null) {
      local.ownName().refused(name, refusal, Line.now());
    }
    if (wasUp) {
      LOG.info("{} lost its connection to {}: {}", local.name(), description, why);
      onChange.accept(() -> line = null);
    }
    synchronized (this) {
      caller.ended(Line.now());
      if (!wasUp) {
        failures++;
        refusals += why.contains(Handshake.DIFFERENT_SECRETS) ? 1 : 0;
      }
    }
  }

  @Override
  public boolean isUp() {
    return line != null;
  }

  /** Returns whether the other end has refused or closed the latest connection. */
  boolean isRefused() {
    return wasRefused && line == null;
  }

  @Override
  public synchronized Optional<String> connectedAddress() {
    return line == null ? Optional.empty() : Optional.of(dialed);
  }

  @Override
  public synchronized Optional<InetAddress> connectedHost() {
    return Optional.ofNullable(line)
        .filter(_ -> CallerSource.hasName(dialed))
        .map(Line::remoteHost);
  }

  @Override
  public synchronized boolean refusesSecret() {
    return refusals >= local.secrets().size();
  }

  @Override
  public String trouble() {
    return trouble;
  }

  @Override
  public void dropRows(int channel) {
    Line open = line;
    if (open != null) {
      open.dropRows(channel);
    }
  }

  @Override
  public LinkLoad load() {
    Line open = line;
    return open == null ? LinkLoad.IDLE : open.load();
  }

  @Override
  public void send(int channel, byte[] message, Traffic traffic) {
    Line open = line;
    if (open != null) {
      open.send(channel, message, traffic);
    }
  }

  @Override
  public void disconnect(String why) {
    Line open = line;
    if (open != null) {
      open.close(why);
    }
  }

  @Override
  public void close(String why) {
    closedBecause = why;
    disconnect(why);
  }

  @Override
  public long waitingBytes() {
    Line open = line;
    return open == null ? 0 : open.waitingBytes();
  }
}
