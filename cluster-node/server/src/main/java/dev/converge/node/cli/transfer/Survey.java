package dev.converge.node.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * The result of reading all rows without sending them.
 *
 * <p>The keys derive from the commands and not from the file's bytes, so they survive saving the
 * file with another encoding, delimiter or column order.
 *
 * @param keyPrefix identifies the commands. It is short, because an entity keeps each key for 30
 *     days, and needs to differ only from other imports into that entity
 * @param fingerprint identifies the commands and their batches
 * @param commands the first commands, for display
 * @param problems the first invalid rows, for display
 */
record Survey(
    long rows,
    long steps,
    long invalid,
    String keyPrefix,
    String fingerprint,
    List<String> commands,
    List<String> problems) {
  private static final int SHOWN = 10;
  private static final int SHOWN_CHARACTERS = 500;

  static Survey of(RowSource source, TargetType type, ImportOptions options, Terminal terminal)
      throws IOException {
    Tally tally = new Tally(terminal);
    update(tally.content, type.name());
    update(tally.content, options.label);
    update(tally.batching, Integer.toString(options.batchSize));
    long rows = Step.readAll(source, type, tally);
    byte[] content = tally.content.digest();
    return new Survey(
        rows,
        tally.steps,
        tally.invalid,
        encoded(content, 9),
        encoded(tally.batching.digest(content), 18),
        tally.commands,
        tally.problems);
  }

  /** Returns the idempotency key of a step. */
  String key(Step step) {
    return keyPrefix + Long.toString(step.number(), Character.MAX_RADIX);
  }

  private static final class Tally implements Step.StepConsumer {
    private final MessageDigest content = sha256();
    private final MessageDigest batching = sha256();
    private final List<String> commands = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final Terminal terminal;
    private long steps;
    private long invalid;

    Tally(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public void accept(Step step) {
      update(content, step.id());
      update(content, step.body());
      update(batching, step.weight() + step.group());
      steps++;
      String problem = step.problem();
      if (problem != null) {
        invalid++;
        show(problems, step, problem);
      } else if (commands.size() < SHOWN) {
        show(commands, step, step.id() + " " + step.body());
      }
      terminal.count("Checking line", step.origin().line());
    }
  }

  private static void show(List<String> lines, Step step, String text) {
    if (lines.size() < SHOWN) {
      String shown =
          text.length() > SHOWN_CHARACTERS ? text.substring(0, SHOWN_CHARACTERS) + "..." : text;
      lines.add("line " + step.origin().line() + ": " + shown);
    }
  }

  private static void update(MessageDigest digest, String part) {
    digest.update((part.length() + ":").getBytes(UTF_8));
    digest.update(part.getBytes(UTF_8));
  }

  private static String encoded(byte[] hash, int bytes) {
    return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(hash, bytes));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM must provide SHA-256", e);
    }
  }
}
