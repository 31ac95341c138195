package dev.converge.examples.boards;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.converge.client.Batch;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.Entity;
import dev.converge.client.Write;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;

/** Two boards of Ann, one of which she shares with Bob. Users could create all of it themselves. */
final class SampleData {
  private final Batch batch = new Batch();
  private final Instant now;
  private char rank = 'A';

  private SampleData(Instant now) {
    this.now = now;
  }

  /**
   * Claims the address, and then writes the documents in one batch. After an interruption between
   * the two, the claim still has the id of the board.
   */
  static void addIfEmpty(ConvergeClient admin, Instant now) {
    if (admin.entities("board").ids("", "", 1).toCompletableFuture().join().isEmpty()) {
      Command take =
          Command.of("take").with("owner", "ann").with("value", UUID.randomUUID().toString());
      Entity claim =
          admin
              .entities("claim")
              .run("address/launch", take, Write.FINAL)
              .toCompletableFuture()
              .join();
      admin
          .run(new SampleData(now).all(claim.state().path("value").asText()))
          .toCompletableFuture()
          .join();
    }
  }

  private Batch all(String launch) {
    add("board", launch, Map.of("owner", "ann", "title", "Product launch"));
    add(
        "invitation",
        Map.of(
            "board",
            launch,
            "title",
            "Product launch",
            "email",
            "bob@example.com",
            "role",
            "editor",
            "expires",
            now.toString(),
            "user",
            "bob"));
    card(launch, "todo", "Write the announcement", "One page, with a customer's story.");
    card(launch, "todo", "Record the demo video", "");
    card(launch, "todo", "Brief the support team", "Walk through the ten likeliest questions.");
    card(launch, "todo", "Translate the store listing", "");
    String pricing = card(launch, "doing", "Design the pricing page", "Three plans, side by side.");
    comment(pricing, "ann", "Can we show the yearly price first?", Duration.ofHours(3));
    comment(pricing, "bob", "Yes. The new draft has a switch for it.", Duration.ofHours(1));
    String load = card(launch, "doing", "Load-test the sign-up", "");
    comment(load, "bob", "The mail provider is the limit.", Duration.ofHours(5));
    card(launch, "done", "Choose the launch date", "");
    card(launch, "done", "Interview five beta users", "All five asked for offline use.");

    String ideas = add("board", Map.of("owner", "ann", "title", "Ideas"));
    String referrals = card(ideas, "todo", "Reward referrals", "A free month for both sides.");
    comment(referrals, "ann", "Ask finance what this would cost.", Duration.ofDays(2));
    card(ideas, "todo", "Start a newsletter", "");
    return batch;
  }

  private String card(String board, String column, String title, String description) {
    String next = String.valueOf(rank++);
    String id = add("card", Map.of("board", board, "column", column, "rank", next, "title", title));
    if (!description.isEmpty()) {
      batch.add(
          "ydoc", id, Command.of("add").with("id", "0.sample").with("bytes", chunkOf(description)));
    }
    return id;
  }

  /**
   * Returns the chunk that Yjs makes of a paragraph with fewer than 128 ASCII characters. A server
   * that writes other rich text needs a Yjs library.
   */
  private static String chunkOf(String text) {
    String update =
        "\1\3\1\0\7\1\7default\3\11paragraph\7\0\1\0\6\4\0\1\1"
            + (char) text.length()
            + text
            + "\0";
    ByteBuffer chunk = ByteBuffer.allocate(Math.ceilDiv(5 + update.length(), 3) * 3);
    chunk.put((byte) 1).putInt(update.length()).put(update.getBytes(US_ASCII));
    return Base64.getEncoder().encodeToString(chunk.array());
  }

  private void comment(String card, String author, String text, Duration age) {
    add(
        "comment",
        Map.of("card", card, "author", author, "text", text, "at", now.minus(age).toString()));
  }

  /** Adds a document with a random id, because the id of a board is the secret of its link. */
  private String add(String type, Map<String, String> fields) {
    return add(type, UUID.randomUUID().toString(), fields);
  }

  private String add(String type, String id, Map<String, String> fields) {
    batch.add(type, id, Command.of("patch").with("fields", fields));
    return id;
  }
}
