package dev.converge.multinode.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.RestartingNode;
import dev.converge.node.cli.Main;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * What the image and the manifests give a pod: the shipped configuration files with other ports and
 * directories, the secrets, and the environment.
 */
final class Manifests {
  private static final Path SOURCES = Path.of("../cluster-node/distribution/src");

  private final Path etc;
  private final Path image;
  private final PodNetwork network;
  private final String token;

  Manifests(Path directory, PodNetwork network) throws IOException {
    this.network = network;
    this.etc = Files.createDirectories(directory.resolve("etc"));
    this.image = Files.createDirectories(directory.resolve("image"));
    Files.writeString(image.resolve("node.conf"), read("conf/node.conf"));
    Files.writeString(image.resolve("container.conf"), read("image/container.conf"));
    // The addresses are for the test's client. Nodes check each other's names.
    String names = "*" + PodNetwork.DOMAIN + "," + String.join(",", network.addresses());
    converge("certs", "--out", etc, "tls=" + names);
    this.token =
        converge("token", "create", "admin", "--role=operate", "--file", etc.resolve("tokens.conf"))
            .lines()
            .filter(line -> !line.contains(" "))
            .findFirst()
            .orElseThrow();
    Files.writeString(etc.resolve("token"), token);
    listPeers(3);
  }

  private String read(String file) throws IOException {
    return Files.readString(SOURCES.resolve(file))
        .replace("25551", "@link")
        .replace("25552", "@actors")
        .replace("8551", "@http")
        .replace("@link", String.valueOf(network.linkPort()))
        .replace("@actors", String.valueOf(network.actorsPort()))
        .replace("@http", String.valueOf(network.httpPort()))
        .replace("/etc/converge", etc.toString());
  }

  /** Edits the list of peers in {@code node.conf}, for the pods that start later. */
  void listPeers(int count) throws IOException {
    String text = read("kubernetes/node.conf");
    String last =
        text.lines().filter(it -> it.contains("name = converge-2")).findAny().orElseThrow();
    String lines =
        IntStream.range(2, count)
            .mapToObj(i -> last.replace("converge-2", "converge-" + i))
            .collect(Collectors.joining("\n"));
    Files.writeString(etc.resolve("node.conf"), text.replace(last, lines));
  }

  String token() {
    return token;
  }

  Path configFile() {
    return image.resolve("container.conf");
  }

  /** Returns the command {@code converge} in a pod, whose working directory is its volume. */
  ProcessBuilder inPod(String name, String address, Path volume, Object... arguments)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + network.hostsFile(),
                // Unlike pods, the processes share one network.
                "-Dconverge.http.host=" + address,
                "-Dpekko.remote.artery.advanced.tcp.outbound-client-hostname=" + address,
                // The class path has the test kit of another release of Pekko.
                "-Dpekko.fail-mixed-versions=off",
                "-Dlogback.configurationFile=logback-console.xml",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
    Stream.of(arguments).map(Object::toString).forEach(command::add);
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(Files.createDirectories(volume).toFile())
            .redirectErrorStream(true);
    builder.environment().putAll(Map.of("HOSTNAME", name, "POD_NAMESPACE", "converge"));
    if (read("kubernetes/statefulset.yaml").contains("name: POD_IP")) {
      builder.environment().put("POD_IP", address);
    }
    return builder;
  }

  HttpClient client() throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream in = Files.newInputStream(etc.resolve("ca.crt"))) {
      trusted.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(context).build();
  }

  /** Runs an operator's command against a pod. */
  void operate(Pod pod, String... command) {
    Stream<String> access =
        Stream.of(
            "--url=" + pod.url(),
            "--ca=" + etc.resolve("ca.crt"),
            "--token-file=" + etc.resolve("token"));
    converge(Stream.concat(Stream.of(command), access).toArray());
  }

  private static String converge(Object... arguments) {
    StringWriter text = new StringWriter();
    PrintWriter both = new PrintWriter(text, true);
    int code =
        Main.commandLine(Main.class, RestartingNode::start)
            .setOut(both)
            .setErr(both)
            .execute(Stream.of(arguments).map(Object::toString).toArray(String[]::new));
    assertThat(code).as("%s", text).isZero();
    return text.toString();
  }
}
