package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A request that is put together, then sent once: to one node after the other, as its {@link
 * Course} says, until there is an answer or the time is over. One attempt begins when the last one
 * is over, so what it remembers belongs to one thread at a time.
 */
final class Request {
  static final String RUN = "Converge-Run";

  /** The time by which a timer may fire before the end of the call. */
  private static final long CUT_SHORT_NANOS = 2_000_000;

  /** A shorter attempt would likely time out, and turn a known outcome into an unknown one. */
  private static final long MIN_ATTEMPT_NANOS = 300_000_000;

  /** The default time for which a node may wait for others. */
  private static final Duration WAIT_FOR_OTHERS = Duration.ofSeconds(10);

  /** The longest timeout that a node accepts. */
  private static final long MAX_TIMEOUT_MILLIS = 60_000;

  /**
   * The limit on meeting another run: behind an address with several nodes, a run may never be
   * reached again.
   */
  private static final int MOST_OTHER_RUNS = 3;

  private final Transport transport;
  private final String method;
  private final String path;
  private final String query;
  private String body = "";
  private String key = "";
  private boolean isKeyInHeader = true;

  /**
   * False for a generated key of the store. An attempt that names no run is never repeated, and a
   * node would refuse its key.
   */
  private boolean needsKey = true;

  private @Nullable Session session;
  private boolean isAfterSession;
  private String context = "";
  private Course course;
  private @Nullable ToIntFunction<Placement> partition;
  private boolean orMissing;
  private boolean hasExactDecimals;
  private Duration wait = Duration.ZERO;
  private boolean endsFirst;

  private final long end;
  private final CompletableFuture<Answer> answer = new CompletableFuture<>();
  private final Runnable closing = this::stop;
  private volatile @Nullable CompletableFuture<?> underWay;
  private Nodes.@Nullable Node node;
  private String run = "";
  private int repetitions;
  private int lost;
  private int otherRuns;

  /** True once an attempt has had no response from a node, so that it may still be waiting. */
  private boolean hasSilentAttempt;

  /** The node that has responded without naming its run. */
  private Nodes.@Nullable Node unnamed;

  private @Nullable ProblemException standing;

  /** The reason why the latest attempt failed. */
  private volatile @Nullable Throwable lastFailure;

  /**
   * An answer that is no problem.
   *
   * @param body missing if it has none
   * @param by who gave it
   * @param context what it shows, for the node; empty if it does not say
   * @param followsLostAttempt whether an earlier attempt may have been executed
   */
  record Answer(
      int status, JsonNode body, Nodes.Node by, String context, boolean followsLostAttempt) {}

  Request(Transport transport, String method, String path, String query) {
    this.transport = transport;
    this.method = method;
    this.path = path;
    this.query = query;
    this.course = new Course(Course.Kind.READ);
    this.end = System.nanoTime() + transport.limits().call().toNanos();
  }

  Request body(JsonNode json) {
    body = json.toString();
    return this;
  }

  /** Prefers the worker that hosts an entity. */
  Request forEntity(String id) {
    partition = placement -> placement.ofEntity(id);
    return this;
  }

  /** Prefers the worker that hosts a key of the store. */
  Request forStoreKey(String name) {
    partition = placement -> placement.ofStoreKey(name);
    return this;
  }

  /** Sets an idempotency key that all nodes recognize. */
  Request key(String name) {
    key = name;
    course = new Course(Course.Kind.KNOWN_EVERYWHERE);
    return this;
  }

  /** Sets the key from which those of the commands in the body are derived. */
  Request keyOfCommands(String name) {
    isKeyInHeader = false;
    return key(name);
  }

  /** Marks the request as a write that is safe to repeat. */
  Request repeatable() {
    course = new Course(Course.Kind.KNOWN_EVERYWHERE);
    return this;
  }

  /** Sets the caller's idempotency key, or a new one, which only the receiving node recognizes. */
  Request keyAtOneNode(Optional<String> given) {
    key = given.orElseGet(transport::newKey);
    needsKey = given.isPresent();
    course = new Course(Course.Kind.KNOWN_AT_ONE_NODE);
    UnknownWrites.Receiver earlier = transport.unknownWrites().of(key);
    if (earlier != null) {
      node = earlier.node();
      run = earlier.run();
      course.mayHaveRun();
    }
    return this;
  }

  /** Records the response in the given session. */
  Request session(Session of) {
    session = of;
    return this;
  }

  /**
   * Records the response in the session, and requires the node to have all that the session has
   * seen.
   */
  Request after(Session all) {
    isAfterSession = true;
    return session(all);
  }

  /** Sets a context token to send instead of the session's. */
  Request context(String token) {
    context = token;
    return this;
  }

  /** Accepts 404 as a normal response. */
  Request orMissing() {
    orMissing = true;
    return this;
  }

  /** Parses the decimals of the response without rounding them to doubles. */
  Request exactDecimals() {
    hasExactDecimals = true;
    return this;
  }

  /** Sets the consistency level, for which the node may have to wait for others. */
  Request level(String name) {
    wait =
        name.equals(Write.LOCAL.level()) || name.equals(Write.DEFAULT.level())
            ? Duration.ZERO
            : WAIT_FOR_OTHERS;
    return this;
  }

  /**
   * Has the node give up before this client retries elsewhere. A linearizable command could
   * otherwise still take effect after its retry has been refused.
   */
  Request endingFirst() {
    endsFirst = true;
    return this;
  }

  CompletionStage<Answer> send() {
    transport.underWay().began(closing);
    answer.whenComplete((_, _) -> {
      transport.underWay().ended(closing);
      stop();
    });
    Session seen = session;
    if (seen == null || !isAfterSession || seen.isSaidAtOnce()) {
      attempt();
    } else {
      transport
          .merged(seen)
          .whenComplete((_, error) -> {
            if (error == null) {
              attempt();
            } else {
              answer.completeExceptionally(cause(error));
            }
          });
    }
    return answer;
  }

  /** Joins two query strings, either of which may be empty. */
  static String joined(String first, String second) {
    return first.isEmpty() || second.isEmpty() ? first + second : first + "&" + second;
  }

  static Throwable cause(Throwable error) {
    return error instanceof CompletionException && error.getCause() != null
        ? error.getCause()
        : error;
  }

  /** Ends the attempt, or the pause, that is under way. */
  private void stop() {
    CompletableFuture<?> open = underWay;
    if (open != null) {
      open.cancel(true);
    }
  }

  private boolean isStopped() {
    return answer.isDone() || transport.underWay().isClosed();
  }

  private void attempt() {
    if (isStopped()) {
      over(new IOException("the client is closed"));
      return;
    }
    Nodes.Node asked = node;
    if (asked == null) {
      asked = choose(System.nanoTime());
      if (course.isForOneRun() && asked.run().isEmpty() && asked != unnamed) {
        learnRun(asked);
        return;
      }
      node = asked;
      run = otherRuns < MOST_OTHER_RUNS ? asked.run() : "";
    }
    Nodes.Node at = asked;
    List<String> tokens =
        !context.isEmpty() ? List.of(context) : session == null ? List.of() : session.tokens();
    Duration limit = limit();
    HttpRequest request;
    try {
      request = httpRequest(at, tokens, limit);
    } catch (RuntimeException e) {
      fail(e);
      return;
    }
    exchange(
        request,
        limit,
        response -> came(at, response, tokens),
        error -> failed(at, error, Outcome.of(error)));
  }

  /** Without the id of a node's run, no retry of a store write would be safe. */
  private void learnRun(Nodes.Node at) {
    Duration limit = transport.limits().attempt(lost++);
    exchange(
        HttpRequest.newBuilder(Transport.at(at.url(), "/health/live")).timeout(limit).build(),
        limit,
        response -> {
          unnamed = at;
          transport.search().learn(at, response.headers());
          attempt();
        },
        error -> failed(at, error, Outcome.NOT_DONE));
  }

  private void exchange(
      HttpRequest request,
      Duration limit,
      Consumer<HttpResponse<String>> onResponse,
      Consumer<Throwable> onFailure) {
    CompletableFuture<HttpResponse<String>> exchange = transport.exchanges().text(request);
    underWay = exchange;
    if (isStopped()) {
      stop();
    }
    // The limit of the JDK's client is one for the headers alone.
    CompletableFuture<?> alarm = Later.run(limit.multipliedBy(2), () -> exchange.cancel(true));
    exchange.whenComplete((response, error) -> {
      alarm.cancel(false);
      try {
        if (error != null) {
          onFailure.accept(cause(error));
        } else {
          onResponse.accept(response);
        }
      } catch (RuntimeException e) {
        fail(e);
      }
    });
  }

  private Nodes.Node choose(long now) {
    ToIntFunction<Placement> target = partition;
    return target == null
        ? transport.nodes().choose(now)
        : transport.search().hosts().choose(target, now);
  }

  private Duration limit() {
    Duration limit = transport.limits().attempt(lost).plus(wait);
    Duration left = Duration.ofNanos(Math.max(1_000_000, end - System.nanoTime()));
    if (course.isForOneRun() && run.isEmpty()) {
      // There is no second attempt after one without an answer.
      return left;
    }
    return limit.compareTo(left) < 0 ? limit : left;
  }

  private HttpRequest httpRequest(Nodes.Node at, List<String> tokens, Duration limit) {
    HttpRequest.Builder request = transport.to(at, path + query(tokens, limit)).timeout(limit);
    if (!key.isEmpty() && isKeyInHeader && (needsKey || !run.isEmpty())) {
      request.header("Idempotency-Key", key);
    }
    if (!run.isEmpty() && course.isForOneRun()) {
      request.header(RUN, run);
    }
    Session.lines(tokens).forEach(line -> request.header("Converge-Context", line));
    if (body.isEmpty()) {
      return request.method(method, HttpRequest.BodyPublishers.noBody()).build();
    }
    return request
        .header("Content-Type", "application/json")
        .method(method, HttpRequest.BodyPublishers.ofString(body))
        .build();
  }

  /**
   * Builds the query string, including the question mark. A node waits for the session's writes; if
   * only a node that is down has them, it must report that before the attempt times out.
   */
  private String query(List<String> tokens, Duration limit) {
    boolean mayWait =
        (endsFirst || (isAfterSession && !tokens.isEmpty())) && course.changes() && wait.isZero();
    String all =
        mayWait
            ? joined(
                query,
                "timeout=" + Math.clamp(limit.toMillis() * 2 / 3, 1, MAX_TIMEOUT_MILLIS) + "ms")
            : query;
    return all.isEmpty() ? "" : "?" + all;
  }

  private void failed(Nodes.Node at, Throwable cause, Outcome outcome) {
    if (answer.isDone()) {
      return;
    }
    if (!(cause instanceof IOException) && !(cause instanceof CancellationException)) {
      if (outcome == Outcome.LOST) {
        course.mayHaveRun();
      }
      fail(cause);
      return;
    }
    hasSilentAttempt |= outcome == Outcome.LOST;
    transport.search().hosts().lost(at);
    // An attempt that the end of the call cuts short says less than the one before it.
    Throwable before = lastFailure;
    lastFailure = cause;
    boolean isCutShort = end - System.nanoTime() < CUT_SHORT_NANOS;
    after(at, outcome, isCutShort && before != null ? before : cause);
  }

  private void came(Nodes.Node at, HttpResponse<String> response, List<String> tokens) {
    long now = System.nanoTime();
    transport.search().learn(at, response.headers());
    int status = response.statusCode();
    if (status < 300 || (status == 404 && orMissing)) {
      boolean followsLostAttempt = course.mayCount();
      course.mayHaveRun(); // in case the response cannot be read
      transport.nodes().answered(at, now);
      transport.pace().answered();
      String shown = response.headers().firstValue("Converge-Context").orElse("");
      String merged = response.headers().firstValue("Converge-Session").orElse(shown);
      if (session != null && !merged.isEmpty()) {
        session.seen(tokens, merged);
      }
      JsonNode document = Transport.json(response.body(), hasExactDecimals);
      if (course.isForOneRun() && followsLostAttempt) {
        transport.unknownWrites().remove(key);
      }
      answer.complete(new Answer(status, document, at, shown, followsLostAttempt));
      return;
    }
    ProblemException problem = Transport.problem(status, response.body());
    response
        .headers()
        .firstValue("Retry-After")
        .filter(seconds -> seconds.matches("\\d{1,4}"))
        .ifPresent(seconds ->
            transport.nodes().busy(at, now, Duration.ofSeconds(Long.parseLong(seconds))));
    if (session != null && problem.type().equals("/problems/gone")) {
      session.forget(tokens); // otherwise no later request of this session could succeed
    }
    if (problem.stands()) {
      standing = problem;
      Session writer = session;
      if (writer != null) {
        response
            .headers()
            .firstValue("Converge-Context")
            .ifPresent(written -> writer.seen(List.of(), written));
      }
    }
    lastFailure = problem;
    if (problem.isFinal() && !hasSilentAttempt && standing == null) {
      answer.completeExceptionally(problem);
      return;
    }
    Outcome outcome = Outcome.of(problem);
    hasSilentAttempt |= outcome == Outcome.LOST && !problem.isOfNode();
    if (course.changes() && problem.isOutcomeUnknown()) {
      course.mayHaveRun();
      if (outcome == Outcome.REFUSED) {
        fail(problem);
        return;
      }
    }
    after(at, outcome, problem);
  }

  private void after(Nodes.Node at, Outcome outcome, Throwable why) {
    if (outcome == Outcome.LOST) {
      lost++;
    }
    if (outcome == Outcome.UNAVAILABLE) {
      transport.nodes().unable(at, System.nanoTime());
    } else if (outcome.isOfTheNode()) {
      transport.nodes().failed(at, System.nanoTime());
    }
    switch (course.after(outcome, !run.isEmpty())) {
      case ELSEWHERE -> {
        node = null;
        again(why);
      }
      case AFRESH -> {
        node = null;
        otherRuns++;
        attempt();
      }
      case SAME_RUN -> again(why);
      case UNKNOWN -> over(why);
      default -> {
        if (standing == null) {
          answer.completeExceptionally(why);
        } else {
          fail(why);
        }
      }
    }
  }

  private void again(Throwable why) {
    long now = System.nanoTime();
    Duration pause = Transport.pause(repetitions++);
    Nodes.Node next = node == null ? choose(now) : node;
    Duration busy = transport.nodes().busyFor(next, now);
    Duration longer = busy.compareTo(pause) > 0 ? busy.plus(pause) : pause;
    long needed = Math.min(MIN_ATTEMPT_NANOS, transport.limits().call().toNanos() / 2);
    if (isStopped() || now + longer.toNanos() + needed - end >= 0) {
      over(why);
      return;
    }
    CompletableFuture<?> pausing =
        Later.run(
            longer,
            () -> {
              if (transport.pace().mayRepeat(System.nanoTime())) {
                attempt();
              } else {
                again(why);
              }
            });
    underWay = pausing;
    pausing.whenComplete((_, stopped) -> {
      if (stopped != null) {
        over(why);
      }
    });
    if (isStopped()) {
      stop();
    }
  }

  /** Fails the call without further attempts. */
  private void over(Throwable why) {
    fail(
        why instanceof ProblemException || course.mayCount()
            ? why
            : new NoAnswerException(
                "no response from "
                    + transport.nodes()
                    + " within "
                    + transport.limits().call()
                    + ": "
                    + why,
                why));
  }

  /** Fails the call with this reason, unless one of its attempts may have been executed. */
  private void fail(Throwable why) {
    ProblemException done = standing;
    if (done == null && !course.mayCount()) {
      answer.completeExceptionally(why);
      return;
    }
    Nodes.Node receiver = node;
    if (course.isForOneRun() && receiver != null) {
      transport.unknownWrites().add(key, new UnknownWrites.Receiver(receiver, run));
    }
    answer.completeExceptionally(
        done != null
            ? done
            : new OutcomeUnknownException(
                "the outcome is unknown; the write may have been committed, or may still be: "
                    + why,
                why,
                key));
  }
}
