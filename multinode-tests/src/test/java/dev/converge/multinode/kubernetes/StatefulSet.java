package dev.converge.multinode.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.Closeable;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;

/** The steps of Kubernetes' controller, on processes. Used by one thread. */
final class StatefulSet implements Closeable {
  private final Path directory;
  private final PodNetwork network;
  private final Manifests manifests;
  private final HttpClient client;
  private final TreeMap<Integer, Pod> current = new TreeMap<>();
  private final List<Pod> all = new ArrayList<>();
  private Consumer<Pod> onStart = pod -> {};

  StatefulSet(Path directory) throws IOException, GeneralSecurityException {
    this.directory = directory;
    this.network = new PodNetwork(directory.resolve("hosts"));
    this.manifests = new Manifests(directory, network);
    this.client = manifests.client();
  }

  static ConditionFactory patiently(String what) {
    return await(what).atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(250));
  }

  PodNetwork network() {
    return network;
  }

  Manifests manifests() {
    return manifests;
  }

  Pod pod(int ordinal) {
    return Objects.requireNonNull(current.get(ordinal));
  }

  List<Pod> pods() {
    return List.copyOf(current.values());
  }

  /** Returns every pod that has run. */
  List<Pod> history() {
    return List.copyOf(all);
  }

  Path volume(int ordinal) {
    return directory.resolve("data-" + ordinal);
  }

  /** Sets an action for the present pods and all later ones. */
  void onStart(Consumer<Pod> action) {
    onStart = action;
    current.values().forEach(action);
  }

  /** Starts pods side by side, and waits until they are ready. */
  void scaleUp(int replicas, Duration nameDelay) throws IOException {
    for (int ordinal = current.size(); ordinal < replicas; ordinal++) {
      create(ordinal, network.newAddress(), nameDelay);
    }
    current.values().forEach(StatefulSet::awaitReady);
  }

  /** Stops the last pods side by side. */
  void scaleDown(int replicas) throws IOException, InterruptedException {
    List<Integer> removed = List.copyOf(current.tailMap(replicas).keySet());
    removed.forEach(ordinal -> pod(ordinal).process().toHandle().destroy());
    for (int ordinal : removed) {
      delete(ordinal);
    }
  }

  /**
   * Replaces the pods from the last to the first, each as soon as the one before is ready.
   *
   * @param reusesAddresses whether a pod gets the address that the one before has given up
   */
  void rollOut(int replicas, boolean reusesAddresses, Duration nameDelay)
      throws IOException, InterruptedException {
    String next = network.newAddress();
    for (int ordinal = replicas - 1; ordinal >= 0; ordinal--) {
      String old = delete(ordinal).address();
      awaitReady(create(ordinal, next, nameDelay));
      next = reusesAddresses || ordinal == 0 ? old : network.newAddress();
    }
  }

  Pod delete(int ordinal) throws IOException, InterruptedException {
    Pod pod = Objects.requireNonNull(current.remove(ordinal));
    pod.process().toHandle().destroy();
    assertThat(pod.process().waitFor(60, TimeUnit.SECONDS)).as("%s has stopped", pod).isTrue();
    network.silence(pod.address());
    return pod;
  }

  Pod create(int ordinal, String address, Duration nameDelay) throws IOException {
    String name = "converge-" + ordinal;
    network.publish(name, address, nameDelay);
    Pod pod = run(name, address, volume(ordinal));
    current.put(ordinal, pod);
    onStart.accept(pod);
    return pod;
  }

  /** Starts a process that the controller and the name server do not know. */
  Pod run(String name, String address, Path volume) throws IOException {
    network.free(address);
    Path output = directory.resolve(all.size() + "-" + name + ".log");
    Process process =
        manifests
            .inPod(
                name, address, volume, "node", "--supervised", "--config", manifests.configFile())
            .redirectOutput(output.toFile())
            .start();
    String url = "https://" + address + ":" + network.httpPort();
    Pod pod = new Pod(name, address, process, output, url, client, manifests.token());
    all.add(pod);
    return pod;
  }

  static void awaitReady(Pod pod) {
    patiently(pod + " is ready")
        .until(() -> {
          assertThat(pod.process().isAlive()).as("%s runs:%n%s", pod, pod.log()).isTrue();
          return pod.isReady();
        });
  }

  @Override
  public void close() throws IOException {
    all.forEach(pod -> pod.process().destroyForcibly().onExit().join());
    network.close();
  }
}
