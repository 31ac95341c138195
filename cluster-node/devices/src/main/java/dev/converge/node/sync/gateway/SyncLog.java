package dev.converge.node.sync.gateway;

import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.replica.logging.Loggers;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/** The log of sessions. Each line has the session's id, which the device logs too. */
final class SyncLog {
  /** The manual gives this name. */
  private static final Logger LOG = Loggers.of("dev.converge.node.sync.Gateway");

  private static final int LONGEST = 300;

  private SyncLog() {}

  static void helloReceived(OpenSession open) {
    Frame.Hello hello = open.hello();
    of(open, LOG.atDebug())
        .log("{} hello: client={} pending={}", open, quoted(hello.client()), hello.pending());
  }

  static void denied(OpenSession open, Frame.Problem first) {
    of(open, LOG.atInfo()).log("{} denied={}", open, quoted(first.detail()));
  }

  static void reset(String device, String why) {
    LOG.atWarn().addKeyValue("device", device).log("device={} is reset: {}", device, why);
  }

  /** Logs one line for a batch, and its first write that was refused or has met a conflict. */
  static void decided(OpenSession open, List<Verdict> verdicts, long now) {
    of(open, LOG.atDebug())
        .log(
            "{} writes={} convergence_timestamp={}",
            open,
            verdicts.size(),
            Instant.ofEpochMilli(now));
    verdicts.stream()
        .filter(one -> one.is() == Verdict.Is.REFUSED || one.is() == Verdict.Is.CONFLICT)
        .findFirst()
        .ifPresent(one ->
            of(open, LOG.atInfo())
                .log(
                    "{} write={} is={} rule={} place={} why={}",
                    open,
                    one.name().text(),
                    one.is(),
                    one.rule(),
                    one.place(),
                    quoted(String.valueOf(one.why()))));
  }

  static void problem(OpenSession open, Frame.Problem problem) {
    of(open, LOG.atInfo())
        .log("{} problem={} detail={}", open, problem.code(), quoted(problem.detail()));
  }

  static void rejected(Frame.Hello hello, Frame.Problem problem) {
    LOG.atInfo()
        .addKeyValue("device", hello.device())
        .log(
            "sync=- device={} client={} problem={} detail={}",
            hello.device(),
            quoted(hello.client()),
            problem.code(),
            quoted(problem.detail()));
  }

  static void failed(@Nullable OpenSession open, Throwable cause) {
    LOG.warn("failed to respond to {}", open == null ? "a device" : open, cause);
  }

  private static LoggingEventBuilder of(OpenSession open, LoggingEventBuilder line) {
    return line.addKeyValue("sync_session_id", open.id()).addKeyValue("device", open.device());
  }

  /** Keeps a device's text from forging lines. */
  private static TextNode quoted(String text) {
    return TextNode.valueOf(text.substring(0, Math.min(text.length(), LONGEST)));
  }
}
