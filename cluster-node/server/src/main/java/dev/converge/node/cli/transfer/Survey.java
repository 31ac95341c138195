package dev.converge.node.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of reading all rows without sending them.
 *
 * <p>The keys derive from the commands and not from the file's bytes, so they survive saving the
 * file with another encoding, delimiter or column order.
 *
 * @param isAllStates whether no valid row is a command
 * @param repeated none if the options let the last row win
 * @param keyPrefix identifies the commands. It is short, because an entity keeps each key for 30
 *     days, and needs to differ only from other imports into that entity
 * @param fingerprint identifies the commands and their batches
 * @param commands the first commands, for display
 * @param problems the first invalid rows, for display
 */
record Survey(
    long rows,
    long invalid,
    boolean isAllStates,
    RepeatedIds.Found repeated,
    String keyPrefix,
    String fingerprint,
    List<String> commands,
    List<String> problems) {
  private static final int SHOWN = 10;
  private static final int SHOWN_CHARACTERS = 500;

  static Survey of(RowSource source, TargetType type, ImportOptions options, Terminal terminal)
      throws IOException {
    try (RepeatedIds ids = new RepeatedIds()) {
      Tally tally = new Tally(type, options.lastRowWins ? null : ids, terminal);
      update(tally.content, type.name());
      update(tally.content, options.label);
      update(tally.batching, Integer.toString(options.batchSize));
      Step.readAll(source, type, tally);
      byte[] content = tally.content.digest();
      return new Survey(
          tally.rows,
          tally.invalid,
          tally.isAllStates,
          ids.find(),
          encoded(content, 9),
          encoded(tally.batching.digest(content), 18),
          tally.commands,
          tally.problems);
    }
  }

  /** Returns the idempotency key of a step. */
  String key(Step step) {
    return keyPrefix + Long.toString(step.number(), Character.MAX_RADIX);
  }

  /**
   * Returns how the keys start that restore a row in one version of its entity. They deduplicate a
   * retry, but not a later import, which finds another version.
   */
  String key(Step row, JsonNode version) {
    byte[] known = version.isEmpty() ? new byte[0] : ExactJson.sorted(version);
    return key(row) + "." + encoded(sha256().digest(known), 6);
  }

  private static final class Tally implements Step.StepConsumer {
    private final MessageDigest content = sha256();
    private final MessageDigest batching = sha256();
    private final List<String> commands = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final TargetType type;
    private final @Nullable RepeatedIds ids;
    private final Terminal terminal;
    private long rows;
    private long invalid;
    private boolean isAllStates = true;

    Tally(TargetType type, @Nullable RepeatedIds ids, Terminal terminal) {
      this.type = type;
      this.ids = ids;
      this.terminal = terminal;
    }

    @Override
    public void accept(Step step) throws IOException {
      update(content, step.id());
      // A spreadsheet saves 12.50 as 12.5, which must not make it another import.
      update(content, ExactJson.byValue(step.body()));
      update(batching, step.weight() + step.group());
      rows++;
      String problem = step.problem();
      if (problem != null) {
        invalid++;
        show(problems, step, problem);
      } else {
        isAllStates &= step.isState();
        if (ids != null && type.overwrites(step) && step.origin().id().isEmpty()) {
          ids.add(step.id(), step.origin());
        }
        if (commands.size() < SHOWN) {
          show(commands, step, step.id() + " " + step.body());
        }
      }
      terminal.count("Checking " + step.origin().unit(), step.origin().line());
    }
  }

  private static void show(List<String> lines, Step step, String text) {
    if (lines.size() < SHOWN) {
      String shown =
          text.length() > SHOWN_CHARACTERS ? text.substring(0, SHOWN_CHARACTERS) + "..." : text;
      lines.add(step.origin().place() + ": " + shown);
    }
  }

  private static void update(MessageDigest digest, String part) {
    digest.update((part.length() + ":").getBytes(UTF_8));
    digest.update(part.getBytes(UTF_8));
  }

  private static String encoded(byte[] hash, int bytes) {
    return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(hash, bytes));
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM must provide SHA-256", e);
    }
  }
}
