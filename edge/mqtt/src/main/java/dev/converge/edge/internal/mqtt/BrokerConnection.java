package dev.converge.edge.internal.mqtt;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAck;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5PublishResult;
import com.hivemq.client.mqtt.mqtt5.message.publish.puback.Mqtt5PubAckReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5Subscription;
import io.reactivex.processors.UnicastProcessor;
import io.reactivex.schedulers.Schedulers;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to a broker, with a session that ends with it, so the broker keeps nothing. The
 * owner replaces a connection that is lost. Thread-safe; no call waits.
 */
public final class BrokerConnection {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerConnection.class);

  /** The bytes that may wait for a slow broker before further messages are dropped. */
  private static final long BACKLOG = 32 << 20;

  /** The memory of a waiting packet beyond its payload. */
  private static final int PACKET_COST = 512;

  /**
   * A receiver of the connection's events. Nothing is read while it works, which slows the broker
   * down.
   */
  public interface Events {
    /** Signals that the subscriptions stand, and messages can be sent. */
    void connected();

    /** Handles a packet. Called by one thread. */
    void received(Packet packet);

    /** Reports a packet that the broker has refused, with its reason code. */
    void refused(Packet packet, String why);

    /** Reports a packet that had no subscriber. Not all brokers tell. */
    void unheard(Packet packet);

    /** Signals, once, that the connection has failed or ended other than by {@link #close}. */
    void lost(String why);
  }

  private final Broker broker;
  private final Events events;

  /** One stream for all packets: the library's single publish blocks beyond 64 at once. */
  private final UnicastProcessor<Mqtt5Publish> outgoing = UnicastProcessor.create();

  private final AtomicLong backlog = new AtomicLong();
  private final AtomicBoolean isOver = new AtomicBoolean();
  private final CompletableFuture<Mqtt5AsyncClient> accepted = new CompletableFuture<>();
  private volatile int maxPacket;
  private long messages;

  /** Creates a connection that is yet to be {@linkplain #open opened}. */
  public BrokerConnection(Broker broker, Events events) {
    this.broker = broker;
    this.events = events;
    this.maxPacket = broker.maxPacket();
  }

  /**
   * Connects and subscribes in the background.
   *
   * @param name the beginning of the client id; the rest is random, so that no other client can
   *     take the session over
   * @param keepAlive in seconds
   * @param will published by the broker however the connection ends
   */
  public void open(BrokerTls tls, String name, int keepAlive, Packet will, List<String> filters) {
    spawn(() -> {
      try {
        Mqtt5AsyncClient client = client(tls, name + "-" + randomId());
        client
            .connectWith()
            .keepAlive(keepAlive)
            .willPublish(Publications.of(will))
            .restrictions()
            .maximumPacketSize(Broker.LARGEST_PACKET)
            .sendTopicAliasMaximum(0)
            .applyRestrictions()
            .send()
            .thenCompose(answer -> subscribe(client, answer, filters))
            .thenRun(events::connected)
            .exceptionally(this::fail);
      } catch (RuntimeException e) {
        fail(e);
      }
    });
  }

  /** Returns an identifier that other clients of the broker cannot guess. */
  public static String randomId() {
    return Long.toString(new SecureRandom().nextLong() >>> 1, Character.MAX_RADIX);
  }

  private void spawn(Runnable task) {
    daemon(task, "converge-mqtt-" + broker.port()).start();
  }

  /** Creates a thread that does not keep the JVM alive. */
  public static Thread daemon(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  private Mqtt5AsyncClient client(BrokerTls tls, String id) {
    return BrokerClients.builder(broker, tls)
        .identifier(id)
        .executorConfig()
        .nettyExecutor(this::spawn)
        .nettyThreads(1)
        .applicationScheduler(Schedulers.from(Runnable::run))
        .applyExecutorConfig()
        .addDisconnectedListener(context -> fail(context.getCause()))
        .buildAsync();
  }

  private CompletableFuture<Void> subscribe(
      Mqtt5AsyncClient client, Mqtt5ConnAck answer, List<String> filters) {
    accepted.complete(client);
    if (isOver.get()) {
      throw new IllegalStateException("closed while connecting");
    }
    maxPacket = Math.min(broker.maxPacket(), answer.getRestrictions().getMaximumPacketSize());
    client.publishes(MqttGlobalPublishFilter.ALL, this::received);
    var unused = client.toRx().publish(outgoing).subscribe(this::acknowledged, this::fail);
    return client
        .subscribeWith()
        .addSubscriptions(
            filters.stream()
                .map(filter ->
                    Mqtt5Subscription.builder()
                        .topicFilter(filter)
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .build()))
        .send()
        .thenAccept(granted -> {
          for (int i = 0; i < filters.size(); i++) {
            if (granted.getReasonCodes().get(i).isError()) {
              throw new IllegalStateException(
                  "the broker rejected the subscription to "
                      + filters.get(i).replaceFirst("^\\$share/[^/]+", "\\$share/GROUP")
                      + ": "
                      + granted.getReasonCodes().get(i));
            }
          }
        });
  }

  private void received(Mqtt5Publish publish) {
    if (publish.isRetain() || isOver.get()) {
      return;
    }
    try {
      events.received(Publications.packet(publish));
    } catch (RuntimeException e) {
      // The library would deliver nothing more.
      LOG.error("a packet from {} could not be handled", broker, e);
    }
  }

  /**
   * Sends a message, in fragments if need be.
   *
   * @return false if it was dropped, as the connection is over or too much is waiting
   * @throws IllegalArgumentException if its properties do not fit into a packet
   */
  public synchronized boolean send(Packet message) {
    if (isOver.get() || backlog.get() > BACKLOG) {
      return false;
    }
    for (Packet packet : message.split(++messages, maxPacket)) {
      Mqtt5Publish publish = Publications.of(packet);
      backlog.addAndGet(cost(publish));
      outgoing.onNext(publish);
    }
    return true;
  }

  private static int cost(Mqtt5Publish publish) {
    return PACKET_COST + publish.getPayload().map(ByteBuffer::remaining).orElse(0);
  }

  private void acknowledged(Mqtt5PublishResult result) {
    backlog.addAndGet(-cost(result.getPublish()));
    Throwable error = result.getError().orElse(null);
    if (error instanceof Mqtt5PubAckException) {
      events.refused(Publications.packet(result.getPublish()), BrokerClients.reason(error));
    } else if (error != null) {
      fail(error);
    } else if (result instanceof Mqtt5PublishResult.Mqtt5Qos1Result taken
        && taken.getPubAck().getReasonCode() == Mqtt5PubAckReasonCode.NO_MATCHING_SUBSCRIBERS) {
      events.unheard(Publications.packet(result.getPublish()));
    }
  }

  private @Nullable Void fail(Throwable error) {
    if (!isOver.getAndSet(true)) {
      disconnect();
      events.lost(BrokerClients.reason(error));
    }
    return null;
  }

  /** Ends the connection, also one that is still being made. */
  public void close() {
    if (!isOver.getAndSet(true)) {
      disconnect();
    }
  }

  private void disconnect() {
    synchronized (this) {
      outgoing.onComplete(); // an open stream would keep the connection's thread alive
    }
    accepted.thenAccept(client ->
        client
            .disconnectWith()
            .reasonCode(Mqtt5DisconnectReasonCode.DISCONNECT_WITH_WILL_MESSAGE)
            .send());
  }
}
