package dev.converge.node.http.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.http.CallerShare;
import dev.converge.node.http.LargeResponses;
import dev.converge.node.http.NumbersAsText;
import dev.converge.node.http.Problem;
import dev.converge.node.http.UnsentData;
import dev.converge.node.http.message.WebSocket;
import dev.converge.node.json.Json;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Connects a {@link StreamSession} to its WebSocket. */
final class StreamSocket implements WebSocket.Listener {
  private static final int MAX_CHARACTERS = 16_384;

  /** The most bytes of UTF-8 for one character of a Java string. */
  private static final int CHARACTER_BYTES = 3;

  private static final Duration MESSAGE_TIME = Duration.ofSeconds(5);

  private final WebSocket socket;
  private final StreamSession session;
  private final CallerShare share;
  private final UnsentData unsent;
  private final boolean isNumbersAsText;

  /** Renders messages, which neither the connection's thread nor that of a change should do. */
  private final Executor executor;

  /** The message that is arriving. Confined to the connection's thread. */
  private ByteArrayOutputStream collected = new ByteArrayOutputStream();

  private StreamSocket(
      WebSocket socket,
      StreamSession session,
      CallerShare share,
      boolean isNumbersAsText,
      Executor executor) {
    this.executor = executor;
    this.socket = socket;
    this.session = session;
    this.share = share;
    this.unsent = share.unsent();
    this.isNumbersAsText = isNumbersAsText;
  }

  static StreamSocket start(
      WebSocket socket,
      StreamSession session,
      CallerShare share,
      boolean isNumbersAsText,
      Executor executor) {
    StreamSocket stream = new StreamSocket(socket, session, share, isNumbersAsText, executor);
    socket.closed().thenRunAsync(stream::end, executor);
    stream.sendNext();
    return stream;
  }

  private void end() {
    session.close();
    session.outbox().release();
    unsent.close();
  }

  @Override
  public Duration messageTime() {
    return MESSAGE_TIME;
  }

  @Override
  public CompletionStage<?> received(WebSocket.Part part) {
    if (!part.isText()) {
      return close(WebSocket.NOT_TEXT, "only text messages are supported");
    }
    collected.writeBytes(part.data());
    if (collected.size() > MAX_CHARACTERS * CHARACTER_BYTES
        || (collected.size() > MAX_CHARACTERS
            && collected.toString(UTF_8).length() > MAX_CHARACTERS + (part.isLast() ? 0 : 1))) {
      return close(
          WebSocket.TOO_LARGE, "a message must have at most " + MAX_CHARACTERS + " characters");
    }
    if (!part.isLast()) {
      return completedFuture(true);
    }
    String text = collected.toString(UTF_8);
    collected = new ByteArrayOutputStream();
    return share
        .subscribe(() -> {
          boolean continues = session.message(text);
          return session.loaded().thenApply(_ -> continues);
        })
        .thenCompose(continues ->
            continues
                ? completedFuture(null)
                : close(WebSocket.POLICY, "too many unread responses"));
  }

  private CompletionStage<Void> close(int code, String reason) {
    socket.close(code, reason);
    return socket.closed();
  }

  /** Takes the next message only when the client has read the last, so that it gets the newest. */
  private void sendNext() {
    session
        .outbox()
        .next()
        .thenCompose(next -> next.map(this::send).orElseGet(() -> completedFuture(false)))
        .whenComplete((continues, error) -> {
          if (error != null) {
            socket.close(WebSocket.TRY_LATER, String.valueOf(Problem.of(error).getMessage()));
          } else if (continues) {
            sendNext();
          } else {
            socket.close(WebSocket.NORMAL, "");
          }
        });
  }

  private CompletionStage<Boolean> send(StreamSession.Message next) {
    return CompletableFuture.supplyAsync(() -> share.compute(() -> messages(next)), executor)
        .thenCompose(rendering -> rendering)
        .thenCompose(messages -> {
          CompletionStage<Boolean> last = completedFuture(!unsent.isClosed());
          for (WebSocket.Message message : messages) {
            last = socket.send(() -> message);
          }
          return last;
        });
  }

  private List<WebSocket.Message> messages(StreamSession.Message next) {
    // The client may have left while the message waited for its turn.
    return unsent.isClosed() ? List.of() : next.documents().stream().map(this::message).toList();
  }

  private WebSocket.Message message(LazyJson document) {
    if (!document.fits(LargeResponses.MAX_STRICT_CHARS)) {
      return unsent.textMessage(document, isNumbersAsText);
    }
    byte[] json = Json.show(document.tree());
    return unsent.message(true, isNumbersAsText ? NumbersAsText.converted(json) : json);
  }
}
