package dev.converge.node.lifecycle.internal;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import java.util.Optional;

/**
 * A library that only one feature needs, and that an application can therefore leave out. Check for
 * it before using a class that refers to it: merely linking such a class can throw a {@link
 * NoClassDefFoundError}, which names no artifact.
 */
public enum OptionalLibrary {
  BOUNCY_CASTLE("org.bouncycastle:bcpkix-jdk18on", "org.bouncycastle.openssl.PEMParser"),
  LUCENE(
      "org.apache.lucene:lucene-analysis-common",
      "org.apache.lucene.analysis.core.KeywordTokenizer"),
  NETTY_HTTP2("io.netty:netty-codec-http2", "io.netty.handler.codec.http2.Http2FrameCodec"),
  NIMBUS("com.nimbusds:nimbus-jose-jwt", "com.nimbusds.jwt.SignedJWT"),
  OTEL_SDK(
      "io.opentelemetry:opentelemetry-sdk-extension-autoconfigure",
      "io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk"),
  PEKKO_CLUSTER(
      "org.apache.pekko:pekko-cluster-typed_2.13", "org.apache.pekko.cluster.typed.Cluster");

  private final String artifact;
  private final String className;

  OptionalLibrary(String artifact, String className) {
    this.artifact = artifact;
    this.className = className;
  }

  /**
   * Checks for the libraries that these settings need.
   *
   * @throws StartupException if one is missing
   */
  public static void requireFor(NodeConfig config) throws StartupException {
    String http2 = "converge.http.http2";
    if (config.settings().hasPath(http2) && config.settings().getBoolean(http2)) {
      NETTY_HTTP2.require(http2);
    }
    if (config.tls().isPresent()) {
      BOUNCY_CASTLE.require("converge.security.tls");
    }
    if (config.access().jwt().isPresent()) {
      NIMBUS.require("converge.security.jwt");
    }
  }

  /** Returns the message for a feature whose artifact is not on the class path. */
  public static String message(String feature, String artifact) {
    return feature + " requires " + artifact + " on the class path; add it to your dependencies";
  }

  /**
   * Checks that this library is on the class path.
   *
   * @param feature the setting or method that needs it
   * @throws StartupException if it is missing
   */
  public void require(String feature) throws StartupException {
    Optional<String> missing = missing(feature);
    if (missing.isPresent()) {
      throw new StartupException(missing.get());
    }
  }

  /** Returns the message for a feature that needs this library, or empty if it is present. */
  public Optional<String> missing(String feature) {
    try {
      Class.forName(className, false, OptionalLibrary.class.getClassLoader());
      return Optional.empty();
    } catch (ClassNotFoundException e) {
      return Optional.of(message(feature, artifact));
    }
  }
}
