package dev.converge.multinode.bank;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.Query;
import dev.converge.edge.client.QueueStatistics;
import dev.converge.edge.client.core.Settings;
import dev.converge.multinode.suite.JsonHttp;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** A Java device that makes transfers, and adds up all accounts whenever anything changes. */
final class Phone implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Query ACCOUNTS = Query.of("counter");

  /** The defaults, with shorter pauses. */
  private static final Settings QUICK =
      new Settings(100, 1_000, 0.25, 1_000, 20, 25_000, 10_000, 500, 1 << 18, 5, 86_400_000);

  private final EdgeConfig config;
  private final List<String> gateways;
  private final Semaphore changes = new Semaphore(0);
  private final List<String> wrongViews = new CopyOnWriteArrayList<>();
  private final AtomicInteger views = new AtomicInteger();
  private final Thread watcher = new Thread(this::watch, "bank watcher");

  /** Keeps the watcher from a closed client, without keeping it from a view during a write. */
  private final Object opening = new Object();

  private volatile EdgeClient client;
  private volatile boolean isClosed;

  Phone(EdgeConfig config, List<String> gateways) {
    this.config = config.settings(QUICK);
    this.gateways = gateways;
    this.client = open(gateways);
    watcher.setDaemon(true);
    watcher.start();
  }

  private EdgeClient open(List<String> allowed) {
    EdgeClient opened = EdgeClient.open(config.gateway(allowed.toArray(String[]::new)));
    opened.listen(news -> changes.release());
    opened.want("counter", "");
    return opened;
  }

  /** Restarts the device with whatever it has queued, online and at one gateway. */
  void moveTo(int gateway) {
    restart(List.of(gateways.get(gateway)));
  }

  /** Restarts the device at a random gateway, from which it fails over to the others. */
  void roam() {
    restart(gateways);
  }

  private synchronized void restart(List<String> allowed) {
    synchronized (opening) {
      client.close();
      client = open(allowed);
    }
  }

  synchronized void goOffline() {
    client.pause();
  }

  synchronized void goOnline() {
    client.resume();
  }

  synchronized void make(Transfer transfer) {
    client.batch(batch ->
        transfer
            .changes()
            .forEach((account, change) ->
                batch
                    .entity("counter", account)
                    .write(JSON.valueToTree(Transfer.command(change)))));
  }

  /** Returns the number of parts that no gateway has acknowledged. */
  synchronized int queued() {
    QueueStatistics queue = client.queue().statistics();
    return queue.pending() + queue.sending();
  }

  private void watch() {
    while (!isClosed) {
      changes.acquireUninterruptibly();
      changes.drainPermits();
      try {
        synchronized (opening) {
          addUp();
        }
      } catch (RuntimeException e) {
        wrongViews.add(e.toString());
      }
    }
  }

  private void addUp() {
    if (isClosed || !client.isLoaded()) {
      return;
    }
    Map<String, Long> balances = balances();
    if (client.isLoaded()) {
      views.incrementAndGet();
      long surplus = Books.sum(balances) - Books.TOTAL;
      if (surplus != 0 && wrongViews.size() < 20) {
        wrongViews.add(String.format(Locale.ROOT, "%+d in %d accounts", surplus, balances.size()));
      }
    }
  }

  private Map<String, Long> balances() {
    Map<String, Long> balances = new TreeMap<>();
    client
        .query(ACCOUNTS)
        .forEach(it -> balances.put(it.id(), it.view().value().path("value").asLong()));
    return balances;
  }

  /** Checks that the device has sent everything, and shows these balances. */
  synchronized void assertShows(Map<String, Long> expected) {
    assertThat(client.queue().refused()).as("refused at %s", client.device()).isEmpty();
    assertThat(queued()).as("queued at %s, %s", client.device(), client.status()).isZero();
    assertThat(client.isLoaded()).as("%s is loaded, %s", client.device(), client.status()).isTrue();
    Books.assertEqual(client.device(), balances(), expected);
  }

  synchronized void assertShowsWhatIsAt(JsonHttp node) throws Exception {
    Books.assertEqual(client.device(), balances(), Books.read(node));
  }

  void assertNoWrongView() {
    assertThat(wrongViews).as("wrong sums that %s showed while loaded", client.device()).isEmpty();
  }

  int views() {
    return views.get();
  }

  @Override
  public void close() {
    synchronized (opening) {
      isClosed = true;
      client.close();
    }
    changes.release();
  }
}
