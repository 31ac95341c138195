package dev.converge.node.http.files;

import com.fasterxml.jackson.databind.node.LongNode;
import dev.converge.node.entity.HostedType;
import dev.converge.node.files.FileException;
import dev.converge.node.files.FileKey;
import dev.converge.node.files.FileService;
import dev.converge.node.history.Author;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.HostedAt;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.Responses;
import dev.converge.node.http.RoutePaths;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.http.server.RouteContext;
import dev.converge.node.http.server.RouteGroup;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityKey;
import dev.converge.replica.threads.Failures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Uploads and downloads of attachments. Both need the right to read the entity, except that the
 * author of a reference may always deliver its content. An upload needs no rule of its own: its
 * content is fixed by the hash in a write that the rules have admitted.
 */
public final class FileApi implements RouteGroup {
  private static final String PATH = "/v1/entities/{type}/{id}/files/{sha256}";
  private static final String PUBLIC_PATH = RoutePaths.PUBLIC + "{type}/{id}/files/{sha256}";
  private static final String OFFSET = "Upload-Offset";

  private final Optional<FileService> files;

  private record Request(Call call, FileService files, HostedType<?, ?, ?> type, FileKey key) {}

  private interface Action {
    CompletionStage<HttpResponse> run(
        Call call, RuleCheck rules, HostedType<?, ?, ?> type, String id);
  }

  /** Creates the routes; without a service, they explain how to enable it. */
  public FileApi(Optional<FileService> files) {
    this.files = files;
  }

  @Override
  public void addTo(Router router, RouteContext context) {
    // The host has the entity's references, and alone changes its files.
    HostedAt host = HostedAt.entity(context.forwarding().layout());
    router
        .add("GET", PATH, Access.READ, host, call -> handle(call, context, this::read))
        .add("PATCH", PATH, Access.WRITE, host, call -> handle(call, context, this::write))
        // HttpURLConnection cannot send PATCH.
        .add("PUT", PATH, Access.WRITE, host, call -> handle(call, context, this::write));
    if (!context.access().publicTypes().isEmpty()) {
      router.add("GET", PUBLIC_PATH, Access.OPEN, host, call -> handle(call, context, this::read));
    }
  }

  private CompletionStage<HttpResponse> handle(Call call, RouteContext context, Action action) {
    call.onlyQuery();
    HostedType<?, ?, ?> type = context.types().of(call);
    String id = call.key("id");
    return action
        .run(call, context.rules(), type, id)
        .exceptionallyCompose(error -> CompletableFuture.failedFuture(problemOf(error)));
  }

  private CompletionStage<HttpResponse> read(
      Call call, RuleCheck rules, HostedType<?, ?, ?> type, String id) {
    return rules.reading(call, type.type(), id, () -> download(request(call, type, id)));
  }

  private CompletionStage<HttpResponse> write(
      Call call, RuleCheck rules, HostedType<?, ?, ?> type, String id) {
    Supplier<CompletionStage<Void>> check =
        () ->
            rules
                .requireReader(call, type.type(), id)
                .exceptionallyCompose(denial -> requireAuthor(call, type, id, denial));
    return check.get().thenCompose(_ -> upload(request(call, type, id), check));
  }

  /** Fails with the denial in every other case, so that a stranger learns nothing. */
  private CompletionStage<Void> requireAuthor(
      Call call, HostedType<?, ?, ?> type, String id, Throwable denial) {
    String author = Author.of(call.who());
    if (author == null
        || !(Failures.cause(denial) instanceof Problem problem
            && problem.is(ProblemType.NOT_FOUND))) {
      return CompletableFuture.failedFuture(denial);
    }
    return CompletableFuture.allOf()
        .thenApply(_ -> request(call, type, id))
        .thenCompose(request -> request.files().isAttachedBy(type, request.key(), author))
        .exceptionally(_ -> false)
        .thenCompose(isAuthor ->
            isAuthor ? CompletableFuture.allOf() : CompletableFuture.<Void>failedFuture(denial));
  }

  private Request request(Call call, HostedType<?, ?, ?> type, String id) {
    String hash = call.path().getOrDefault("sha256", "");
    if (!FileKey.isHash(hash)) {
      throw Problem.badParameter("sha256", "'sha256' must be 64 lowercase hexadecimal digits");
    }
    if (files.isEmpty()) {
      throw new Problem(
          ProblemType.NOT_IMPLEMENTED,
          "this node does not store files; set converge.files.enabled = on");
    }
    FileKey key = new FileKey(new EntityKey(type.type().name(), id), hash);
    return new Request(call, files.get(), type, key);
  }

  private static CompletionStage<HttpResponse> download(Request request) {
    FileService files = request.files();
    FileKey key = request.key();
    return referencedSize(request, false, ProblemType.FILE_MISSING)
        .thenCompose(size -> files.obtain(key, size, request.call().who().name()))
        .thenApply(
            size -> Download.of(request.call(), files.store(), key, size).addHeader(offset(size)));
  }

  private static CompletionStage<HttpResponse> upload(
      Request request, Supplier<CompletionStage<Void>> check) {
    Call call = request.call();
    long offset = call.body().length == 0 ? 0 : offsetOf(call);
    return RuleCheck.checked(referencedSize(request, true, ProblemType.FILE_NOT_REFERENCED), check)
        .thenCompose(size ->
            request
                .files()
                .upload(request.key(), size, call.who().name(), offset, call.body())
                .thenApply(progress -> respond(progress, size)));
  }

  private static CompletionStage<Long> referencedSize(
      Request request, boolean includesDeleted, ProblemType ifAbsent) {
    String detail =
        request.key() + " is not referenced on this node; write the reference first, or retry";
    return request
        .files()
        .referencedSize(request.type(), request.key(), includesDeleted)
        .thenApply(size -> size.orElseThrow(() -> new Problem(ifAbsent, detail)));
  }

  private static long offsetOf(Call call) {
    String text = call.header(OFFSET).orElse("").strip();
    if (!text.matches("[0-9]{1,18}")) {
      throw Problem.badRequest(
          "the header '" + OFFSET + "' must give the body's position in the file, in bytes");
    }
    return Long.parseLong(text);
  }

  private static HttpResponse respond(FileService.Progress progress, long size) {
    return Responses.json(
            Json.object()
                .put("offset", progress.offset())
                .put("size", size)
                .put("complete", progress.offset() == size)
                .put("safe", progress.isSafe()))
        .addHeader(offset(progress.offset()));
  }

  private static HttpHeader offset(long offset) {
    return new HttpHeader(OFFSET, Long.toString(offset));
  }

  private static Throwable problemOf(Throwable error) {
    if (!(Failures.cause(error) instanceof FileException failure)) {
      return error;
    }
    String detail = String.valueOf(failure.getMessage());
    return switch (failure.reason()) {
      case WRONG_OFFSET ->
          new Problem(ProblemType.WRONG_OFFSET, detail)
              .with("offset", LongNode.valueOf(failure.offset()))
              .withHeader(offset(failure.offset()));
      case MISSING ->
          new Problem(ProblemType.FILE_MISSING, detail).withHeader(offset(failure.offset()));
      case WRONG_HASH -> new Problem(ProblemType.WRONG_HASH, detail);
      case TOO_LARGE -> new Problem(ProblemType.VALUE_TOO_LARGE, detail);
      case QUOTA_EXCEEDED -> new Problem(ProblemType.QUOTA_EXCEEDED, detail);
      case UNAVAILABLE -> Problem.unavailable(detail);
    };
  }
}
