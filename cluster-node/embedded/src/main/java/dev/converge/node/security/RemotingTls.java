package dev.converge.node.security;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.TlsConfig;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import scala.Option;

/** Provides the node's TLS to Pekko remoting, which creates this class by its configured name. */
public final class RemotingTls implements SSLEngineProvider {
  private static final String PATH = "converge.security.remoting";

  private final NodeTls tls;

  /** Reads what {@link #settings} says. */
  public RemotingTls(ActorSystem system) {
    this.tls = NodeTls.of(TlsConfig.fromSettings(system.settings().config().getConfig(PATH)));
  }

  /** Returns the settings of an actor system whose remoting has TLS with these files. */
  public static Config settings(TlsConfig files) {
    return ConfigFactory.parseMap(
            Map.of(
                "pekko.remote.artery.transport",
                "tls-tcp",
                "pekko.remote.artery.ssl.ssl-engine-provider",
                RemotingTls.class.getName()))
        .withValue(PATH, files.toSettings().root());
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return tls.server();
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return tls.client(hostname, port);
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return Option.empty(); // the handshake has seen to it
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return Option.empty();
  }
}
