package dev.converge.engine.support;

import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.support.Models.Model;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Two balances that must not be negative, and between which commands move money. */
public record Wallet(long current, long savings) {
  public static final long TOTAL = 100;

  /** Ignores a note that is no {@link #change}. */
  public static final Model<Wallet> MODEL =
      new Model<>(
          new Wallet(TOTAL, 0),
          (wallet, note, context) ->
              new Wallet(
                  wallet.current + amount(note, "current"),
                  wallet.savings + amount(note, "savings")),
          Resolvers.none(),
          false);

  public Wallet {
    if (current < 0 || savings < 0) {
      throw new IllegalStateException("overdrawn");
    }
  }

  private static long amount(Note note, String balance) {
    return note.keys().contains(balance) ? Long.parseLong(note.text()) : 0;
  }

  public long total() {
    return current + savings;
  }

  public static Note change(String balance, long amount) {
    return Note.on(balance, String.valueOf(amount));
  }

  /** Returns a transfer in either direction, with one to three credits and its debit anywhere. */
  public static List<Note> transfer(Random random) {
    return transfer(random, random.nextBoolean());
  }

  /** Moves at most 48. */
  public static List<Note> transfer(Random random, boolean saves) {
    int credits = 1 + random.nextInt(3);
    long each = (1 + random.nextInt(4)) * 12L / credits;
    List<Note> events =
        new ArrayList<>(Collections.nCopies(credits, change(saves ? "savings" : "current", each)));
    events.add(random.nextInt(credits + 1), change(saves ? "current" : "savings", -each * credits));
    return events;
  }
}
