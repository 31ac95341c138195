package dev.converge.node.wiring;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.converge.node.security.AtomicFiles;
import dev.converge.node.storage.Incarnations;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.logging.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Chooses the number at which a process run of the store starts. Peers ignore a run that does not
 * follow the last one. The clock orders runs across lost disks, and a file across wrong clocks.
 */
final class StoreRunStart {
  private static final Logger LOG = Loggers.of(StoreRunStart.class);
  private static final String FORMAT_VERSION = "1 ";

  /** More sequence numbers than a run uses in one bucket. */
  private static final long LEAST_DISTANCE = 1L << 32;

  private static final long MAX_WAIT_SECONDS = 5;

  private StoreRunStart() {}

  /** Returns the number and records it. Blocks until the clock is compared with the peers'. */
  static long next(Path dataDir, NodeClock clock) {
    clock.compared().completeOnTimeout(false, MAX_WAIT_SECONDS, TimeUnit.SECONDS).join();
    Path file = dataDir.resolve("store-run.txt");
    long byClock = new Incarnations(clock::presentMillis).getAsLong();
    long last = last(file);
    long start = byClock > last ? byClock : last + LEAST_DISTANCE;
    try {
      AtomicFiles.write(file, (FORMAT_VERSION + start + "\n").getBytes(US_ASCII), true);
    } catch (IOException e) {
      LOG.warn("cannot write {}, so the next start depends on the clock: {}", file, e.toString());
    }
    return start;
  }

  private static long last(Path file) {
    try {
      String text = Files.readString(file, US_ASCII).strip();
      if (!text.startsWith(FORMAT_VERSION)) {
        throw new IOException("its format is unknown");
      }
      return Long.parseLong(text.substring(FORMAT_VERSION.length()));
    } catch (NoSuchFileException e) {
      return 0;
    } catch (IOException | NumberFormatException e) {
      LOG.warn("cannot read {}, so this start depends on the clock: {}", file, e.toString());
      return 0;
    }
  }
}
