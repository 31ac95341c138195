package dev.converge.node.security;

import dev.converge.node.config.TlsConfig;
import dev.converge.replica.logging.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A certificate with its key and CA certificates, reloaded when the files change. A set that is
 * invalid is reported once, and the last valid one stays in use. Thread-safe.
 */
final class WatchedKeys {
  private static final Logger LOG = Loggers.of(NodeTls.class);
  private static final List<Duration> WARNINGS =
      List.of(Duration.ofDays(1), Duration.ofDays(7), Duration.ofDays(30));
  private static final AtomicLong ALIASES = new AtomicLong();

  /**
   * The key material in use. The alias is new with each set, so that a handshake that has begun
   * with one ends with it.
   */
  record Keys(String alias, KeyFiles files, X509TrustManager trust) {
    X509Certificate certificate() {
      return files.chain().get(0);
    }
  }

  private final TlsConfig files;
  private final Runnable onReload;
  private final Map<String, Keys> lately = new ConcurrentHashMap<>();
  private final AtomicLong failures = new AtomicLong();
  private volatile Keys keys;
  private volatile long lookedAt;
  private volatile boolean isForPeers;
  private String stamp;
  private String trouble = "";
  private int warnings = WARNINGS.size();

  WatchedKeys(TlsConfig files, Runnable onReload) throws IOException, GeneralSecurityException {
    this.files = files;
    this.onReload = onReload;
    this.stamp = stamp();
    this.keys = read();
    this.lookedAt = System.nanoTime();
  }

  /**
   * Sets whether the certificate should be usable between nodes. If it is, each that replaces it
   * must be too. If it is not, the node can still serve clients, so that is only logged.
   */
  void setForPeers(boolean isWanted) {
    isForPeers = false;
    if (isWanted) {
      try {
        KeyUsages.requireForPeers(current().certificate(), files.certificate());
        isForPeers = true;
      } catch (IOException e) {
        LOG.warn("Peers will reject this node's certificate: {}", e.getMessage());
      }
    }
  }

  private Keys read() throws IOException, GeneralSecurityException {
    KeyFiles read = KeyFiles.read(files);
    if (isForPeers) {
      KeyUsages.requireForPeers(read.chain().get(0), files.certificate());
    }
    Keys next =
        new Keys(
            "keys-" + ALIASES.incrementAndGet(),
            read,
            (X509TrustManager) CaCertificates.trust(read.authorities())[0]);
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

  /** Returns the set in use; looks at the files if it is time to. */
  Keys current() {
    if (System.nanoTime() - lookedAt > files.reload().toNanos()) {
      look();
    }
    return keys;
  }

  /** Returns the current or the previous set by its alias; null for any other alias. */
  @Nullable Keys named(String alias) {
    return lately.get(alias);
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
      onReload.run();
      warnings = WARNINGS.size();
      LOG.info("Reloaded certificate {}, valid until {}", files.certificate(), expires());
    } catch (IOException | GeneralSecurityException e) {
      failures.incrementAndGet();
      if (!trouble.equals(e.getMessage())) {
        trouble = String.valueOf(e.getMessage());
        LOG.error(
            "Cannot reload the files of converge.security.tls; the previous ones remain in"
                + " use: {}",
            trouble);
      }
    }
  }

  private void warn() {
    Duration left = Duration.between(Instant.now(), expires());
    for (int i = 0; i < warnings; i++) {
      if (left.compareTo(WARNINGS.get(i)) < 0) {
        warnings = i;
        LOG.warn("Certificate {} expires at {}; replace it", files.certificate(), expires());
      }
    }
  }

  Path file() {
    return files.certificate();
  }

  Instant expires() {
    return keys.certificate().getNotAfter().toInstant();
  }

  /** Returns how often changed files were refused. */
  long failures() {
    return failures.get();
  }
}
