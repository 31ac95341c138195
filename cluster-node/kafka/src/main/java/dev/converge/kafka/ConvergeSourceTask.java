package dev.converge.kafka;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;

/**
 * The task of {@link ConvergeSourceConnector}. Each of its types has a thread, so that a type that
 * waits for a node delays no other. It holds at most one page for each type, and one more.
 */
public final class ConvergeSourceTask extends SourceTask {
  /** Connect can pause or stop a task only between polls. */
  private static final long POLL_MILLIS = 200;

  private final BlockingQueue<List<SourceRecord>> pages = new ArrayBlockingQueue<>(1, true);
  private final List<FeedNode> nodes = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile @Nullable Throwable failure;

  /** Creates a task; only Kafka Connect calls this. */
  public ConvergeSourceTask() {}

  @Override
  public String version() {
    return ConvergeSourceConnector.VERSION;
  }

  @Override
  public void start(Map<String, String> properties) {
    Settings settings = new Settings(properties);
    for (URI url : settings.urls()) {
      nodes.add(new FeedNode(url, settings));
    }
    for (String type : settings.types()) {
      String cursor = Offsets.cursor(context.offsetStorageReader().offset(Offsets.partition(type)));
      TypeReader reader = new TypeReader(type, cursor, nodes, settings);
      Thread thread = new Thread(() -> read(reader), "converge-feed-" + type);
      thread.setDaemon(true);
      // Without this, an error such as a full heap would leave a running task that sends nothing.
      thread.setUncaughtExceptionHandler((_, error) -> failure = error);
      threads.add(thread);
    }
    threads.forEach(Thread::start);
  }

  private void read(TypeReader reader) {
    try {
      while (failure == null) {
        List<SourceRecord> records = reader.next();
        if (!records.isEmpty()) {
          pages.put(records);
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public @Nullable List<SourceRecord> poll() throws InterruptedException {
    // Read first, so that the records before a failure are delivered before it.
    Throwable error = failure;
    List<SourceRecord> records = pages.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
    if (records != null || error == null) {
      return records;
    }
    throw error instanceof ConnectException known
        ? known
        : new ConnectException("cannot read the feed: " + error, error);
  }

  @Override
  public void stop() {
    threads.forEach(Thread::interrupt);
    nodes.forEach(FeedNode::close);
  }
}
