package dev.converge.node.security;

import com.typesafe.config.Config;
import dev.converge.crdt.internal.ConfiguredPath;
import dev.converge.node.config.TlsConfig;
import dev.converge.node.security.WatchedKeys.Keys;
import dev.converge.replica.connection.ConnectionTls;
import dev.converge.replica.logging.Loggers;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The TLS of a node. Its files are checked for changes when a connection is made, so rotating them
 * needs no restart. An invalid set is logged once, and the last valid one stays in use. A process
 * has one instance for each set of files. Thread-safe.
 */
public final class NodeTls implements ConnectionTls {
  private static final Logger LOG = Loggers.of(NodeTls.class);
  private static final Map<TlsConfig, NodeTls> ALL = new ConcurrentHashMap<>();
  private static final int SESSION_SECONDS = 600;
  private static final int MAX_REFUSED = 1_000;
  private static final String HTTP_CERTIFICATE = "converge.security.tls.http-certificate";
  private static final String HTTP_KEY = "converge.security.tls.http-key";

  private final TlsConfig files;
  private final NodeNames names;
  private final SSLContext forClients;
  private final Set<String> refused = ConcurrentHashMap.newKeySet();
  private final WatchedKeys own;
  private volatile Servers servers;

  /** The certificate for HTTP clients that ask for one of its names. */
  private volatile @Nullable WatchedKeys forHttp;

  private NodeTls(TlsConfig files) throws IOException, GeneralSecurityException {
    this.files = files;
    this.names = new NodeNames(files.nodes());
    this.forClients = context(true);
    this.servers = new Servers(context(true), context(false));
    this.own = new WatchedKeys(files, this::reloaded);
  }

  private record Servers(SSLContext forNodes, SSLContext forAll) {}

  /**
   * A resumed session is not checked against the authorities, so none may outlive them. A server's
   * sessions are tickets that its clients hold, which only a new context rejects.
   */
  private void reloaded() {
    refused.clear();
    servers = new Servers(context(true), context(false));
    SSLSessionContext sessions = forClients.getClientSessionContext();
    for (byte[] id : Collections.list(sessions.getIds())) {
      SSLSession session = sessions.getSession(id);
      if (session != null) {
        session.invalidate();
      }
    }
  }

  /** Checks the files first, because a resumed handshake would not. */
  private Servers servers() {
    own.current();
    return servers;
  }

  /**
   * Returns the TLS setup for these files.
   *
   * @throws IllegalStateException if they are not whole; says which file, and what to do
   */
  public static NodeTls of(TlsConfig files) {
    return ALL.computeIfAbsent(
        files,
        _ -> {
          try {
            return new NodeTls(files);
          } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("converge.security.tls: " + e.getMessage(), e);
          }
        });
  }

  /**
   * Applies what depends on the rest of a node's configuration. Call it before the node listens.
   *
   * @param settings may name a second certificate, for HTTP
   * @throws IllegalStateException if a certificate cannot be used; says which, and what to do
   */
  public void configure(boolean hasPeers, Config settings) {
    own.setForPeers(hasPeers);
    try {
      Optional<TlsConfig> http = httpFiles(files, settings);
      forHttp = http.isPresent() ? new WatchedKeys(http.get(), () -> {}) : null;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("converge.security.tls: " + e.getMessage(), e);
    }
  }

  /** Returns the files of the second certificate, for HTTP, if the settings name one. */
  public static Optional<TlsConfig> httpFiles(TlsConfig files, Config settings) {
    if (!settings.hasPath(HTTP_CERTIFICATE)) {
      return Optional.empty();
    }
    return Optional.of(
        new TlsConfig(
            ConfiguredPath.resolve(null, settings.getString(HTTP_CERTIFICATE)).toPath(),
            ConfiguredPath.resolve(null, settings.getString(HTTP_KEY)).toPath(),
            files.authorities(),
            files.reload(),
            Set.of()));
  }

  /** Returns whether there is a second certificate, for HTTP. */
  public boolean hasHttpCertificate() {
    return forHttp != null;
  }

  private SSLContext context(boolean onlyNodes) {
    SSLContext context;
    try {
      context = SSLContext.getInstance("TLS");
      context.init(
          new LiveKey[] {new LiveKey(onlyNodes)}, new TrustManager[] {new Trust(onlyNodes)}, null);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("converge.security.tls: " + e.getMessage(), e);
    }
    // The certificate of a session may have expired since its handshake.
    context.getServerSessionContext().setSessionTimeout(SESSION_SECONDS);
    context.getClientSessionContext().setSessionTimeout(SESSION_SECONDS);
    return context;
  }

  /**
   * The status of the certificate files.
   *
   * @param certificate the file of the certificate that expires first
   * @param expires when the one in use ends
   * @param reloadFailures how often changed files were not taken over, since the start
   */
  public record State(Path certificate, Instant expires, long reloadFailures) {}

  /** Returns the state now; looks at the files if it is time to. */
  public State state() {
    List<WatchedKeys> all = Stream.of(own, forHttp).filter(Objects::nonNull).toList();
    all.forEach(WatchedKeys::current);
    WatchedKeys first = Collections.min(all, Comparator.comparing(WatchedKeys::expires));
    long failures = all.stream().mapToLong(WatchedKeys::failures).sum();
    return new State(first.file(), first.expires(), failures);
  }

  /** Returns the expiry time of the certificate in use. */
  public Instant expires() {
    return own.expires();
  }

  // Connections

  /** Creates an engine for a connection of this node to another one. */
  @Override
  public SSLEngine client(String host, int port) {
    own.current();
    SSLEngine engine = forClients.createSSLEngine(host, port);
    engine.setUseClientMode(true);
    return engine;
  }

  /** Creates an engine for a connection that only another node may make. */
  @Override
  public SSLEngine server() {
    SSLEngine engine = servers().forNodes().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return engine;
  }

  /** Creates an engine that accepts any client, and requests an optional certificate. */
  public SSLEngine serverForAll() {
    SSLEngine engine = servers().forAll().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    return engine;
  }

  /** Returns a context for JDK clients that connect to nodes. */
  public SSLContext clientContext() {
    return forClients;
  }

  /** Returns whether a node is at the other end. */
  public boolean isNode(SSLSession session) {
    try {
      return session.getPeerCertificates()[0] instanceof X509Certificate certificate
          && names.isNode(certificate);
    } catch (SSLPeerUnverifiedException e) {
      return false;
    }
  }

  /** Returns the program at the other end, as its certificate names it; empty if there is none. */
  public Optional<String> program(SSLSession session) {
    Object known = session.getValue(NodeNames.PROGRAM);
    if (known == null) {
      known = readProgram(session);
      session.putValue(NodeNames.PROGRAM, known);
    }
    return Optional.of((String) known).filter(name -> !name.isEmpty());
  }

  private static String readProgram(SSLSession session) {
    try {
      return session.getPeerCertificates()[0] instanceof X509Certificate certificate
          ? NodeNames.program(certificate)
          : "";
    } catch (SSLPeerUnverifiedException e) {
      return "";
    }
  }

  /** Tells the present certificate and key. */
  private final class LiveKey extends X509ExtendedKeyManager {
    private final boolean onlyNodes;

    LiveKey(boolean onlyNodes) {
      this.onlyNodes = onlyNodes;
    }

    /** Chooses the HTTP certificate if the client asks for one of its names (SNI). */
    private Keys forServer(@Nullable SSLEngine engine) {
      WatchedKeys http = forHttp;
      if (!onlyNodes
          && http != null
          && engine != null
          && engine.getHandshakeSession() instanceof ExtendedSSLSession session) {
        Keys keys = http.current();
        for (SNIServerName name : session.getRequestedServerNames()) {
          if (name instanceof SNIHostName host
              && NodeNames.isFor(keys.certificate(), host.getAsciiName())) {
            return keys;
          }
        }
      }
      return own.current();
    }

    private @Nullable String alias(String... types) {
      return alias(own.current(), types);
    }

    private @Nullable String alias(Keys now, String... types) {
      String algorithm = now.files().key().getAlgorithm();
      for (String type : types) {
        // "EC", "RSA", "EC_RSA" (signed by RSA), "EdDSA"
        if (type.split("_")[0].equalsIgnoreCase(algorithm)
            || (type.equals("EdDSA") && algorithm.startsWith("Ed"))) {
          return now.alias();
        }
      }
      return null;
    }

    private @Nullable Keys of(String alias) {
      Keys found = own.named(alias);
      WatchedKeys http = forHttp;
      return found != null || http == null ? found : http.named(alias);
    }

    @Override
    public String @Nullable [] getClientAliases(String type, Principal @Nullable [] issuers) {
      return getServerAliases(type, issuers);
    }

    @Override
    public @Nullable String chooseClientAlias(
        String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
      return alias(types);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
        String[] types, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
      return alias(types);
    }

    @Override
    public String @Nullable [] getServerAliases(String type, Principal @Nullable [] issuers) {
      String alias = alias(type);
      return alias == null ? null : new String[] {alias};
    }

    @Override
    public @Nullable String chooseServerAlias(
        String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
      return alias(type);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
        String type, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
      return alias(forServer(engine), type);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
      Keys found = of(alias);
      return found == null ? null : found.files().chain().toArray(X509Certificate[]::new);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
      Keys found = of(alias);
      return found == null ? null : found.files().key();
    }
  }

  /**
   * Lets those in whose certificate is of the present authorities. Hosts are not compared with
   * names: an address says little about who is there, and a node's certificate says that it is one.
   */
  private final class Trust extends X509ExtendedTrustManager {
    private final boolean onlyNodes;

    Trust(boolean onlyNodes) {
      this.onlyNodes = onlyNodes;
    }

    private void requireNode(X509Certificate[] chain) throws CertificateException {
      if (onlyNodes && !names.isNode(chain[0])) {
        throw refuse(
            chain[0],
            "its certificate is not a node certificate; see converge.security.tls.nodes",
            null);
      }
    }

    private String reason(X509Certificate certificate, String usage) {
      Instant from = certificate.getNotBefore().toInstant();
      Instant until = certificate.getNotAfter().toInstant();
      if (Instant.now().isBefore(from) || Instant.now().isAfter(until)) {
        return "its certificate is valid only from " + from + " to " + until;
      }
      return KeyUsages.allows(certificate, usage)
          ? "its certificate is not signed by a CA in " + files.authorities()
          : "its certificate lacks the extended key usage " + usage;
    }

    private CertificateException refuse(
        X509Certificate who, String why, @Nullable CertificateException cause) {
      String name = who.getSubjectX500Principal().getName();
      if (refused.size() < MAX_REFUSED && refused.add(name + why)) {
        LOG.warn("{} was rejected: {}", name, why);
      }
      return new CertificateException(name + " was rejected: " + why, cause);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      try {
        own.current().trust().checkClientTrusted(chain, type);
      } catch (CertificateException e) {
        throw refuse(chain[0], reason(chain[0], KeyUsages.CLIENT), e);
      }
      requireNode(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      try {
        own.current().trust().checkServerTrusted(chain, type);
      } catch (CertificateException e) {
        throw refuse(chain[0], reason(chain[0], KeyUsages.SERVER), e);
      }
      requireNode(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
        throws CertificateException {
      checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
        throws CertificateException {
      checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
        throws CertificateException {
      checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
        throws CertificateException {
      checkServerTrusted(chain, type);
    }

    /** Returns the issuers by which clients choose a certificate; they may try any of theirs. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return own.current().files().authorities().toArray(X509Certificate[]::new);
    }
  }
}
