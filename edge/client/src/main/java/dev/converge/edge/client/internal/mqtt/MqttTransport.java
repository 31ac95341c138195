package dev.converge.edge.client.internal.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.edge.client.internal.shell.BearerToken;
import dev.converge.edge.client.internal.shell.Wire;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.internal.mqtt.Broker;
import dev.converge.edge.internal.mqtt.BrokerConnection;
import dev.converge.edge.internal.mqtt.BrokerTls;
import dev.converge.edge.internal.mqtt.Packet;
import dev.converge.edge.internal.mqtt.Reassembly;
import dev.converge.edge.internal.mqtt.Topics;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.FrameProblem;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * A device's way to the gateways behind an MQTT 5 broker. Each link is a connection of its own. Its
 * first message is empty and goes to any gateway; the rest go to the one that answers.
 */
public final class MqttTransport implements Transport {
  private static final int KEEP_ALIVE_SECONDS = 60;

  private record Endpoint(Broker broker, BrokerTls tls) {}

  private final List<Endpoint> endpoints = new ArrayList<>();
  private final BearerToken token;
  private final Map<Long, Link> links = new ConcurrentHashMap<>();

  /** Calls the listener where the caller may be the listener itself. Its thread ends when idle. */
  private final Executor later =
      Executors.newCachedThreadPool(task -> BrokerConnection.daemon(task, "converge-sync-mqtt"));

  private volatile @Nullable Link last;

  /**
   * Creates a transport over these brokers, which are tried in turn.
   *
   * @param credential the device's token for the gateways; or null
   * @param authorities a PEM file with the authorities of the brokers' certificates; null for those
   *     of the JVM
   * @throws IllegalArgumentException if an address is wrong, a file cannot be read, or the MQTT
   *     library is missing
   */
  public MqttTransport(
      List<String> brokers, @Nullable String credential, @Nullable File authorities) {
    this(BearerToken.of(credential), brokers, authorities);
  }

  /** Creates a transport whose token may change from link to link. */
  public MqttTransport(BearerToken token, List<String> brokers, @Nullable File authorities) {
    if (brokers.isEmpty() || !brokers.stream().allMatch(Broker::isAddress)) {
      throw new IllegalArgumentException(
          "gateways must be either all brokers (mqtt://, mqtts://) or all nodes");
    }
    try {
      Class.forName("com.hivemq.client.mqtt.MqttClient");
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException(
          "to sync over MQTT, add com.hivemq:hivemq-mqtt-client to the application's dependencies",
          e);
    }
    for (String address : brokers) {
      Broker broker = Broker.parse(address);
      endpoints.add(new Endpoint(broker, BrokerTls.read(broker, authorities)));
    }
    this.token = token;
  }

  @Override
  public void open(long link, long gateway, Listener listener) {
    Link next = new Link(link, gateway, listener);
    Link before = last;
    if (before != null && before.gateway == gateway) {
      next.preferred = before.up; // it may hold the pieces of a large command
    }
    last = next;
    links.put(link, next);
    // The connection waits for the hello, which has the device's name for the topics.
    later.execute(next::authenticate);
  }

  @Override
  public void send(long link, List<Frame> message) {
    Link open = links.get(link);
    if (open != null) {
      open.send(message);
    }
  }

  @Override
  public void close(long link) {
    Link open = links.remove(link);
    if (open != null) {
      open.connection.close();
    }
  }

  @Override
  public void close() {
    links.keySet().forEach(this::close);
  }

  private final class Link implements BrokerConnection.Events {
    final long number;
    final long gateway;
    final Listener listener;
    final Endpoint endpoint;
    final Topics topics;
    final BrokerConnection connection;
    final String id = BrokerConnection.randomId();
    final Wire wire;
    final Reassembly incoming = new Reassembly(Wire.ANSWERS.message());
    volatile String credential = "";
    volatile String device = "";
    volatile List<Frame> hello = List.of();

    /** The topic of the gateway to ask first; empty for any. */
    volatile String preferred = "";

    /** The topic of this link's gateway; empty until one has answered. */
    volatile String up = "";

    Link(long number, long gateway, Listener listener) {
      this.number = number;
      this.gateway = gateway;
      this.listener = listener;
      this.wire = new Wire(true, listener);
      this.endpoint = endpoints.get((int) Math.floorMod(gateway, (long) endpoints.size()));
      this.topics = endpoint.broker().topics();
      this.connection = new BrokerConnection(endpoint.broker(), this);
    }

    void authenticate() {
      try {
        credential = token.get();
      } catch (BearerToken.UnavailableException e) {
        unauthenticated(String.valueOf(e.getMessage()));
        return;
      }
      if (links.get(number) == this) {
        listener.opened(number);
      }
    }

    void send(List<Frame> message) {
      if (!up.isEmpty()) {
        publish(up, message);
      } else if (device.isEmpty() && message.get(0) instanceof Frame.Hello first) {
        device = first.device();
        hello = message;
        connection.open(
            endpoint.tls(),
            device,
            KEEP_ALIVE_SECONDS,
            Packet.will(topics.bye(device), id, "bye"),
            List.of(topics.down(device), topics.gone()));
      }
    }

    private void publish(String topic, List<Frame> message) {
      try {
        connection.send(new Packet(topic, id, credential, "", "", wire.encode(message)));
      } catch (IllegalArgumentException e) {
        lost(String.valueOf(e.getMessage()));
      }
    }

    @Override
    public void connected() {
      // Not the hello itself: the broker would deal its fragments out to different gateways.
      publish(preferred.isEmpty() ? topics.up(device) : preferred, List.of());
    }

    @Override
    public void received(Packet packet) {
      if (packet.topic().equals(topics.gone())) {
        if (up.equals(topics.up(device, new String(packet.payload(), UTF_8)))) {
          up = "";
          lost("the gateway disconnected from the broker");
        }
      } else if (packet.link().equals(id) && packet.replyTo().startsWith(topics.up(device, ""))) {
        if (up.isEmpty()) {
          up = packet.replyTo();
          publish(up, hello);
        }
        if (up.equals(packet.replyTo())) {
          deliver(packet);
        }
      }
    }

    private void deliver(Packet packet) {
      try {
        byte[] message = incoming.add(packet);
        List<Frame> frames = message == null ? List.of() : wire.decode(message);
        if (frames.isEmpty()) {
          listener.progress(number);
        } else if (frames.get(0) instanceof Frame.Problem problem
            && Packet.TOKEN_FIELD.equals(problem.field())) {
          unauthenticated(endpoint.broker() + ": " + problem.detail());
        } else {
          listener.received(number, frames);
        }
      } catch (FrameProblem e) {
        lost(String.valueOf(e.getMessage()));
      }
    }

    @Override
    public void refused(Packet packet, String why) {
      lost("the broker rejected " + packet + ": " + why);
    }

    @Override
    public void unheard(Packet packet) {
      lost(
          "no gateway is subscribed to "
              + packet.topic()
              + "; check converge.edge.mqtt on the nodes");
    }

    @Override
    public void lost(String why) {
      end(() -> listener.lost(number, endpoint.broker() + ": " + why, 0));
    }

    private void unauthenticated(String why) {
      end(() -> listener.refused(number, Listener.UNAUTHENTICATED, why, 0));
    }

    private void end(Runnable report) {
      if (links.remove(number, this)) {
        connection.close();
        later.execute(report);
      }
    }
  }
}
