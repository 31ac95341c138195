package dev.converge.multinode;

import dev.converge.multinode.internal.proxy.LinkProxy;
import dev.converge.multinode.internal.proxy.Way;
import dev.converge.multinode.internal.wire.ChildSettings.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The proxies of a group, if it has any, and the ways through them. Thread-safe. */
final class Proxies implements AutoCloseable {
  private final Map<String, Way> ways = new ConcurrentHashMap<>();
  private final List<LinkProxy> proxies = new ArrayList<>();
  private final boolean present;

  private Proxies(boolean present) {
    this.present = present;
  }

  /**
   * Starts one shared proxy in front of each peer port, and one per peer in front of each node's
   * service.
   */
  static Proxies start(Places places) {
    Proxies started = new Proxies(places.hasProxies());
    if (places.hasProxies()) {
      Map<String, String> nameByHost = new HashMap<>();
      places.names().forEach(name -> nameByHost.put(places.of(name).clientHost(), name));
      for (String to : places.names()) {
        Function<String, LinkProxy.Link> byHost =
            host -> started.link(nameByHost.getOrDefault(host, host), to);
        Ports ports = places.of(to);
        started.proxies.add(LinkProxy.start(ports.remote(), ports.bind(), byHost));
        started.proxies.add(LinkProxy.start(ports.link(), ports.linkBind(), byHost));
        places
            .servicePorts(to)
            .forEach((from, port) ->
                started.proxies.add(
                    LinkProxy.start(port, places.of(to).service(), _ -> started.link(from, to))));
      }
    }
    return started;
  }

  private LinkProxy.Link link(String from, String to) {
    return new LinkProxy.Link(way(from, to), way(to, from));
  }

  private Way way(String from, String to) {
    return ways.computeIfAbsent(from + " " + to, _ -> new Way());
  }

  void slow(String from, String to, Duration delay) {
    requirePresent();
    way(from, to).delay(delay);
  }

  void lose(String from, String to, boolean loses) {
    requirePresent();
    way(from, to).lose(loses);
    if (!loses) {
      proxies.forEach(LinkProxy::closeBroken);
    }
  }

  void reset() {
    for (Way way : ways.values()) {
      way.delay(Duration.ZERO);
      way.lose(false);
    }
    proxies.forEach(LinkProxy::closeBroken);
  }

  private void requirePresent() {
    if (!present) {
      throw new IllegalStateException(
          "Slow links and one-way network partitions require a proxy on the link: set proxies"
              + " = true in @MultiNodeTest. (Artery's own blackhole always drops both directions,"
              + " whichever is requested.)");
    }
  }

  @Override
  public void close() {
    proxies.forEach(LinkProxy::close);
  }
}
