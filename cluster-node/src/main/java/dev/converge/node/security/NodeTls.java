package dev.converge.node.security;

import dev.converge.node.config.TlsConfig;
import dev.converge.pekko.connection.ConnectionTls;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS of a node, from files that are looked at again when a connection is made: whoever exchanges
 * them restarts nothing. A set that does not fit together is said once, and the last good one goes
 * on. One for each set of files in a process. Thread-safe.
 */
public final class NodeTls implements ConnectionTls {
  private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);
  private static final Map<TlsConfig, NodeTls> ALL = new ConcurrentHashMap<>();
  private static final int SESSION_SECONDS = 600;
  private static final List<Duration> WARNINGS =
      List.of(Duration.ofDays(1), Duration.ofDays(7), Duration.ofDays(30));
  private static final int MAX_REFUSED = 1_000;

  private final TlsConfig files;
  private final NodeNames names;
  private final SSLContext forNodes;
  private final SSLContext forAll;
  private final Set<String> refused = ConcurrentHashMap.newKeySet();
  private volatile Keys keys;
  private volatile long lookedAt;
  private volatile String stamp;
  private volatile String trouble = "";
  private final AtomicLong failures = new AtomicLong();
  private int warnings = WARNINGS.size();

  /**
   * The key material in use. The alias is new with each set, so that a handshake that has begun
   * with one ends with it.
   */
  private record Keys(String alias, KeyFiles files, X509TrustManager trust) {}

  private final Map<String, Keys> lately = new ConcurrentHashMap<>();

  private NodeTls(TlsConfig files) throws IOException, GeneralSecurityException {
    this.files = files;
    this.names = new NodeNames(files.nodes());
    this.stamp = stamp();
    this.keys = read();
    this.lookedAt = System.nanoTime();
    this.forNodes = context(true);
    this.forAll = context(false);
  }

  /**
   * Returns the TLS setup for these files.
   *
   * @throws IllegalStateException if they are not whole; says which file, and what to do
   */
  public static NodeTls of(TlsConfig files) {
    return ALL.computeIfAbsent(
        files,
        same -> {
          try {
            return new NodeTls(files);
          } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("converge.security.tls: " + e.getMessage(), e);
          }
        });
  }

  private SSLContext context(boolean onlyNodes) throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(new LiveKey[] {new LiveKey()}, new TrustManager[] {new Trust(onlyNodes)}, null);
    // Who was let in once may have been taken out of the authorities since.
    context.getServerSessionContext().setSessionTimeout(SESSION_SECONDS);
    context.getClientSessionContext().setSessionTimeout(SESSION_SECONDS);
    return context;
  }

  // The files

  private Keys read() throws IOException, GeneralSecurityException {
    KeyFiles read = KeyFiles.read(files);
    Keys next =
        new Keys(
            "keys-" + System.nanoTime(),
            read,
            (X509TrustManager) Authorities.trust(read.authorities())[0]);
    lately.put(next.alias(), next);
    return next;
  }

  private String stamp() {
    StringBuilder stamp = new StringBuilder();
    for (Path file : List.of(files.certificate(), files.key(), files.authorities())) {
      try {
        stamp.append(Files.getLastModifiedTime(file)).append(Files.size(file)).append(' ');
      } catch (IOException e) {
        stamp.append("none ");
      }
    }
    return stamp.toString();
  }

  private Keys keys() {
    if (System.nanoTime() - lookedAt > files.reload().toNanos()) {
      look();
    }
    return keys;
  }

  private synchronized void look() {
    if (System.nanoTime() - lookedAt <= files.reload().toNanos()) {
      return;
    }
    lookedAt = System.nanoTime();
    warn();
    String now = stamp();
    if (now.equals(stamp)) {
      return;
    }
    try {
      Keys before = keys;
      keys = read();
      lately.keySet().retainAll(Set.of(before.alias(), keys.alias()));
      stamp = now; // one that was read before the last file came is read again
      trouble = "";
      refused.clear();
      warnings = WARNINGS.size();
      LOG.info("{} is in use, until {}", files.certificate(), expires());
    } catch (IOException | GeneralSecurityException e) {
      failures.incrementAndGet();
      if (!trouble.equals(e.getMessage())) {
        trouble = String.valueOf(e.getMessage());
        LOG.error("The files of converge.security.tls are not taken over yet: {}", trouble);
      }
    }
  }

  private void warn() {
    Duration left = Duration.between(Instant.now(), expires());
    for (int i = 0; i < warnings; i++) {
      if (left.compareTo(WARNINGS.get(i)) < 0) {
        warnings = i;
        LOG.warn("{} ends at {}; put a new one there", files.certificate(), expires());
      }
    }
  }

  /**
   * The status of the certificate files.
   *
   * @param certificate the file of the node's certificate
   * @param expires when the one in use ends
   * @param reloadFailures how often changed files were not taken over, since the start
   */
  public record State(Path certificate, Instant expires, long reloadFailures) {}

  /** Returns the state now; looks at the files if it is time to. */
  public State state() {
    keys();
    return new State(files.certificate(), expires(), failures.get());
  }

  /** Returns the expiry time of the certificate in use. */
  public Instant expires() {
    return keys.files().chain().get(0).getNotAfter().toInstant();
  }

  // Connections

  /** Creates an engine for a connection of this node to another one. */
  @Override
  public SSLEngine client(String host, int port) {
    SSLEngine engine = forNodes.createSSLEngine(host, port);
    engine.setUseClientMode(true);
    return engine;
  }

  /** Creates an engine for a connection that only another node may make. */
  @Override
  public SSLEngine server() {
    SSLEngine engine = forNodes.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return engine;
  }

  /** Creates an engine that accepts any client, and requests an optional certificate. */
  public SSLEngine serverForAll() {
    SSLEngine engine = forAll.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    return engine;
  }

  /** Returns a context for JDK clients that connect to nodes. */
  public SSLContext clientContext() {
    return forNodes;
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
    private @Nullable String alias(String... types) {
      Keys now = keys();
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
      return lately.get(alias);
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
      return alias(type);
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
            chain[0], "its certificate is not a node's; see converge.security.tls.nodes", null);
      }
    }

    private CertificateException refuse(
        X509Certificate who, String why, @Nullable CertificateException cause) {
      String name = who.getSubjectX500Principal().getName();
      if (refused.size() < MAX_REFUSED && refused.add(name + why)) {
        LOG.warn("{} is refused: {}", name, why);
      }
      return new CertificateException(name + " is refused: " + why, cause);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      try {
        keys().trust().checkClientTrusted(chain, type);
      } catch (CertificateException e) {
        throw refuse(chain[0], "it is of no authority in " + files.authorities(), e);
      }
      requireNode(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      try {
        keys().trust().checkServerTrusted(chain, type);
      } catch (CertificateException e) {
        throw refuse(chain[0], "it is of no authority in " + files.authorities(), e);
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
      return keys().files().authorities().toArray(X509Certificate[]::new);
    }
  }
}
