package dev.converge.edge.client.internal.shell;

import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.store.StoreException;
import dev.converge.edge.protocol.Frame;
import dev.converge.node.json.Json;
import java.time.Instant;
import org.slf4j.Logger;

/** The log of a device's syncs. Each line has the id of the session, as those of the gateway do. */
public final class SyncLog {
  private final Logger log;
  private final String device;
  private String session = "-";
  private String node = "-";
  private boolean isStorageFailing;

  public SyncLog(Logger log, String device) {
    this.log = log;
    this.device = device;
  }

  public void received(Frame frame) {
    if (frame instanceof Frame.Welcome welcome) {
      session = welcome.sync();
      node = welcome.node();
      log.debug("{} connected", this);
    } else if (frame instanceof Frame.Reset reset) {
      log.warn(
          "{} is reloading all states: {}",
          this,
          reset.kept() == null ? "they differ from the cluster's" : "the cluster has lost history");
    }
  }

  /** Logs the first failure of the store since the last successful sync. */
  public void storageFailed(StoreException failure) {
    if (!isStorageFailing) {
      log.error("{} cannot use its storage and will retry: {}", this, failure.getMessage());
    }
    isStorageFailing = true;
  }

  public void published(News news) {
    if (news instanceof News.Synced synced && synced.error() != null) {
      log.debug("{} interrupted: {}", this, Json.text(synced.error()));
    } else if (news instanceof News.Synced synced) {
      isStorageFailing = false;
      log.debug(
          "{} up={} down={} conflicts={} refused={} convergence_timestamp={}",
          this,
          synced.uploaded(),
          synced.downloaded(),
          synced.conflicts(),
          synced.refused(),
          Instant.now());
    } else if (news instanceof News.Stopped stopped) {
      log.warn("{} stopped: {}", this, stopped.problem().code());
    } else if (news instanceof News.Moved moved
        && (moved.write().rule() != null || moved.write().conflict() != null)) {
      Queued write = moved.write();
      // As JSON: a reason may quote what users wrote.
      log.debug(
          "{} write={} status={} seen={} why={}",
          this,
          write.name(),
          write.status().word(),
          write.seen().positions(),
          Json.text(String.valueOf(write.why())));
    }
  }

  @Override
  public String toString() {
    return "sync=" + session + " device=" + device + " node=" + node;
  }
}
