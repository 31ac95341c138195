package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.edge.protocol.internal.Checksum;
import dev.converge.edge.protocol.internal.Decision;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.FrameProblem;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.Parts;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.entity.internal.json.Numbers;
import dev.converge.escrow.Escrow;
import dev.converge.node.changes.TimedPositions;
import dev.converge.node.entity.HostedType;
import dev.converge.node.history.Author;
import dev.converge.node.json.BadInputException;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.User;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreLimitException;
import dev.converge.node.sync.gateway.WriteChain.Attempt;
import dev.converge.node.sync.partition.Commands;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.EntityCommands;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.Refusals;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.node.sync.session.ScopedFilters;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.WriteLevel;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Validates the writes of devices one by one, and runs the valid ones, with a concurrent {@link
 * WriteChain} for each entity. Thread-safe.
 */
final class WriteValidator {
  private static final Logger LOG = Loggers.of(WriteValidator.class);

  /** The longest that a command waits for its author's context and for its commit. */
  private static final Duration LIMIT = Duration.ofSeconds(3);

  /** The milliseconds after which a write is sent again that waits for an upgrade of the node. */
  private static final long UPGRADE_PAUSE = 30_000;

  private static final long ACCESS_PAUSE = 1_000;

  /** Shorter than the pause of an undecided write, so that later ones come again without it. */
  private static final long ORDER_PAUSE = 100;

  private static final Set<Verdict.Is> UNSETTLED =
      Set.of(Verdict.Is.WAIT, Verdict.Is.AGAIN, Verdict.Is.RENAMED);

  private final GatewayNode node;
  private final DeviceTypes types;
  private final Limits limits;
  private final EntityCommands local;
  private final HistoryVerifier historyVerifier;
  private final Duration earlier;
  private final PartStore parts;
  private final Footprints footprints;

  /**
   * Creates the validator for the devices of a node.
   *
   * @param earlier how long a write waits for the device's earlier writes on which it depends
   */
  WriteValidator(
      GatewayNode node,
      DeviceTypes types,
      Limits limits,
      EntityCommands commands,
      HistoryVerifier historyVerifier,
      Duration earlier,
      PartStore parts) {
    this.node = node;
    this.types = types;
    this.limits = limits;
    this.local = commands;
    this.historyVerifier = historyVerifier;
    this.earlier = earlier;
    this.parts = parts;
    this.footprints = new Footprints(node, types);
  }

  /**
   * Returns a verdict for each write, in their order; never fails.
   *
   * @param isDuplicate whether the batch may have run before
   */
  CompletionStage<List<Verdict>> run(OpenSession open, Frame.Write write, boolean isDuplicate) {
    Upload upload = new Upload(open, write, isDuplicate);
    User user = open.who().user().orElse(null);
    CompletionStage<Void> done = CompletableFuture.allOf();
    for (List<WriteItem> group : DeviceBatch.split(write.items())) {
      boolean isOneStage = user == null || DeviceBatch.isPart(group.get(0));
      for (List<WriteItem> stage :
          isOneStage ? List.of(group) : WriteStages.of(group, node.rules())) {
        done = done.thenCompose(_ -> upload.runStage(stage, user));
      }
    }
    return done.thenApply(_ -> upload.verdicts);
  }

  /** An upload in progress. Used by one thread at a time. */
  private final class Upload {
    private final OpenSession open;
    private final Frame.Write write;
    private final boolean isDuplicate;
    private final Commands commands = node.commands(local);
    private final Map<List<String>, WriteChain> byEntity = new HashMap<>();

    /** The verdicts on the first writes. */
    private final List<Verdict> verdicts = new ArrayList<>();

    /**
     * Whether the rules may lack a parent or a membership that the device has seen. It is found
     * before they read any, because the missing events may arrive in between.
     */
    private final boolean isLagging;

    Upload(OpenSession open, Frame.Write write, boolean isDuplicate) {
      this.isLagging = open.who().user().isPresent() && historyVerifier.isLagging(open);
      this.open = open;
      this.write = write;
      this.isDuplicate = isDuplicate;
    }

    private CompletionStage<Void> run(List<WriteItem> stage, @Nullable User user) {
      return new Overtaking(open.held(), footprints, user)
          .run(stage, free -> submit(free, user))
          .thenCompose(decided -> VerdictReasons.shownTo(user, open, node, decided))
          .thenAccept(decided -> decided.forEach(this::add));
    }

    private void add(Verdict it) {
      boolean mayHaveRun =
          isDuplicate && Verdict.HELD.equals(it.rule()) && it.is() == Verdict.Is.WAIT;
      verdicts.add(
          mayHaveRun
              ? new Verdict(it.name(), it.is(), null, Verdict.UNDECIDED, it.why(), null, it.after())
              : it);
    }

    /** Runs the next writes concurrently. */
    private CompletionStage<List<Verdict>> submit(List<WriteItem> items, @Nullable User user) {
      BatchPart first = BatchPart.of(items.get(0).command());
      if (first != null) {
        return runTogether(items, first, user);
      }
      List<WriteChain> chains = new ArrayList<>();
      Principal writer = open.record().writer(open.who());
      for (WriteItem item : items) {
        WriteChain chain = chainOf(item);
        Checked checked = new Checked(commands, open, writer, user, item, write.until());
        chain.add(item, checked.attempt(isLagging));
        chains.add(chain);
      }
      CompletableFuture<?>[] running =
          commands.inOrder(() ->
              chains.stream()
                  .distinct()
                  .map(chain -> chain.run().toCompletableFuture())
                  .toArray(CompletableFuture<?>[]::new));
      return CompletableFuture.allOf(running)
          .thenApply(_ -> items.stream().map(item -> chainOf(item).verdict(item.name())).toList());
    }

    private WriteChain chainOf(WriteItem item) {
      return byEntity.computeIfAbsent(
          List.of(item.type(), item.id()), _ -> new WriteChain(open.device(), earlier, commands));
    }

    private CompletionStage<List<Verdict>> runTogether(
        List<WriteItem> items, BatchPart first, @Nullable User user) {
      Principal writer = open.record().writer(open.who());
      long tried = items.stream().mapToLong(WriteItem::tried).max().orElse(0);
      List<DeviceBatch.Part> all = new ArrayList<>();
      for (WriteItem item : items) {
        Checked checked =
            new Checked(commands, open, writer, user, item.withTried(tried), write.until());
        all.add(checked.asPart(chainOf(item).addPart(item)));
      }
      return new DeviceBatch(all, commands, isLagging)
          .run(first, node.layout(), user)
          .thenApply(decided -> {
            for (int i = 0; i < items.size(); i++) {
              chainOf(items.get(i)).decided(decided.get(i));
            }
            return decided;
          });
    }

    /** Runs a stage with the groups that the user has after the one before. */
    CompletionStage<Void> runStage(List<WriteItem> stage, @Nullable User user) {
      if (user == null) {
        // Each stage could take as long, and together they would outlast the device's patience.
        return verdicts.stream().anyMatch(verdict -> Verdict.UNDECIDED.equals(verdict.rule()))
            ? defer(stage, "order", "an earlier write has no verdict", ORDER_PAUSE)
            : run(stage, null);
      }
      if (verdicts.stream()
          .anyMatch(verdict ->
              UNSETTLED.contains(verdict.is()) && !Verdict.HELD.equals(verdict.rule()))) {
        return defer(stage, "an earlier write that may affect the user's access has no verdict");
      }
      return node.groups()
          .member(user, accessToken())
          .<CompletionStage<Void>>handle((member, error) ->
              error == null
                  ? run(stage, member.user())
                  : defer(stage, String.valueOf(Failures.cause(error).getMessage())))
          .thenCompose(next -> next);
    }

    private List<TimedPositions> accessToken() {
      String token = write.access();
      try {
        return token == null ? List.of() : TimedPositions.parse(token, node.layout());
      } catch (IllegalArgumentException e) {
        return List.of(); // it grants nothing, and must not block the device's queue
      }
    }

    private CompletionStage<Void> defer(List<WriteItem> items, String why) {
      return defer(items, Verdict.ACCESS, why, ACCESS_PAUSE);
    }

    private CompletionStage<Void> defer(
        List<WriteItem> items, String cause, String why, long pause) {
      String rule = isDuplicate ? Verdict.UNDECIDED : cause;
      for (WriteItem item : items) {
        verdicts.add(new Verdict(item.name(), Verdict.Is.WAIT, null, rule, why, null, pause));
      }
      return CompletableFuture.allOf();
    }
  }

  /** Takes a piece of a large command. A reader is asked for none, as its write is refused. */
  Frame piece(OpenSession open, Frame.Piece piece) {
    return open.who().role().includes(Role.WRITE)
        ? parts.take(sender(open), piece)
        : new Frame.Have(piece.ask(), piece.size(), piece.size());
  }

  /** Identifies a device together with its caller, as anybody may use an unenrolled name. */
  static String sender(OpenSession open) {
    return open.device() + ' ' + open.who().name();
  }

  /**
   * Puts commands that came in pieces in the place of their references, before they are charged and
   * {@linkplain #run run}. Each content serves once in a batch: a short message must not grow to
   * hundreds of large commands.
   */
  List<WriteItem> withParts(OpenSession open, List<WriteItem> items) {
    Set<String> used = new HashSet<>();
    List<WriteItem> whole = new ArrayList<>();
    for (WriteItem item : items) {
      String sum = Parts.referredTo(item.command());
      byte[] command = sum == null || !used.add(sum) ? null : parts.assembled(sender(open), sum);
      try {
        whole.add(command == null ? item : item.withCommand(FrameCodec.json(command)));
      } catch (FrameProblem e) {
        whole.add(item.withCommand(NullNode.instance)); // refused as no command
      }
    }
    return whole;
  }

  /** The checks of one write. */
  private final class Checked {
    private final OpenSession open;
    private final Commands commands;
    private final Principal writer;
    private final @Nullable User user;
    private final WriteItem item;
    private final @Nullable String lacking;
    private final int size;
    private final boolean isIntact;
    private final RunOptions options;

    Checked(
        Commands commands,
        OpenSession open,
        Principal writer,
        @Nullable User user,
        WriteItem item,
        long until) {
      this.open = open;
      this.commands = commands;
      this.writer = writer;
      this.user = user;
      this.item = item.withCommand(BatchPart.unwrapped(item.command()));
      this.lacking = Parts.referredTo(item.command());
      byte[] content = Checksum.content(item.type(), item.id(), item.command());
      String sum = Checksum.of(content);
      this.size = content.length;
      this.isIntact = item.sum().isEmpty() || sum.equals(item.sum());
      this.options =
          new RunOptions(
              new OriginId(item.name().request(open.device())),
              null,
              WriteLevel.local(),
              LIMIT,
              lacking == null && isIntact ? Long.valueOf(Long.parseUnsignedLong(sum, 16)) : null,
              List.of(),
              until,
              isOfEscrow() ? open.device() : Author.of(writer));
    }

    /** An escrow spends the share of the device that is the command's author. */
    private boolean isOfEscrow() {
      HostedType<?, ?, ?> type = types.find(item.type());
      return type != null && Escrow.is(type.type());
    }

    Attempt attempt(boolean isLagging) {
      WriteCheck check = check();
      if (check instanceof WriteCheck.Passed passed) {
        return own ->
            own.size() > WriteChain.MOST_RUNS
                ? refuse(Frame.Problem.TOO_LARGE, WriteChain.TOO_MANY_RUNS)
                : passed
                    .command()
                    .run(options.withSeen(passed.seen(), own))
                    .thenApply(result ->
                        isLagging ? result.map(it -> Refusals.whileLagging(item, it)) : result);
      }
      return check instanceof WriteCheck.Refused refused
          ? _ -> refuse(refused.rule(), refused.why())
          : _ -> completedFuture(Optional.of(((WriteCheck.Deferred) check).verdict()));
    }

    DeviceBatch.Part asPart(Optional<List<OriginId>> own) {
      WriteCheck check =
          Decision.is(item.command())
              ? refused("command", "the decision of a conflict cannot be part of a batch")
              : check();
      return new DeviceBatch.Part(item, types.find(item.type()), options, check, own, mayRead());
    }

    private WriteCheck check() {
      if (!writer.role().includes(Role.WRITE)) {
        return refused(
            Frame.Problem.NOT_ALLOWED,
            "the token has the role read, but writing requires the role write");
      }
      if (!writer.scopes().hasEntity(item.type(), item.id())) {
        return refused(
            Frame.Problem.NOT_ALLOWED, ScopedFilters.refusal(item.type(), item.id()).detail());
      }
      if (lacking != null && !parts.isTooLarge(sender(open), lacking)) {
        return new WriteCheck.Deferred(
            Verdict.again(
                item.name(), Parts.MISSING, "the gateway does not have the command's parts", 0));
      }
      HostedType<?, ?, ?> type = types.find(item.type());
      if (type == null) {
        return afterUpgrade("unknown entity type '" + item.type() + "' on this node");
      }
      if (Escrow.is(type.type()) && !open.record().hasEnrolled()) {
        // Anybody may use the name of another device, and would spend its share.
        return refused(
            EntityCommands.COMMAND,
            "only an enrolled device can hold a share of an escrow; enroll this device");
      }
      int present = types.version(type);
      if (item.schema() > present) {
        return afterUpgrade(
            "this node supports only up to version " + present + " of '" + item.type() + "'");
      }
      if (lacking != null || size > limits.item()) {
        return refused(
            Frame.Problem.TOO_LARGE,
            "the command exceeds the limit of " + limits.item() + " bytes");
      }
      return isIntact
          ? parsed(type)
          : refused(Frame.Problem.BAD_CHECKSUM, "the command does not match its checksum");
    }

    private WriteCheck parsed(HostedType<?, ?, ?> type) {
      try {
        Key.checkNew(item.id());
        Numbers.check(item.command());
        SessionToken seen =
            item.seen().isEmpty() ? SessionToken.EMPTY : SessionToken.parse(item.seen());
        if (historyVerifier.isLost(open, seen.positions())) {
          return refused(
              Verdict.STALE_CONTEXT,
              "the write is based on a state that the cluster has lost; submit it again"
                  + " based on the current state");
        }
        // Waiting for the context in each pass would delay the unrelated writes.
        Optional<Verdict> early =
            open.held().isWaiting()
                ? node.findFor(item.id())
                    .flatMap(partition -> EntityCommands.awaitsContext(node, partition, item))
                : Optional.empty();
        return early.isPresent()
            ? new WriteCheck.Deferred(early.get())
            : new WriteCheck.Passed(type, commands.parse(type, item, user), seen);
      } catch (BadInputException
          | StoreLimitException
          | IllegalArgumentException
          | CommandRefusedException e) {
        return refused("command", String.valueOf(e.getMessage()));
      } catch (UserCodeException e) {
        LOG.warn("a device's command to {} '{}' failed", item.type(), item.id(), e);
        return refused(EntityCommands.CODE_FAILED, String.valueOf(e.getMessage()));
      }
    }

    private static WriteCheck refused(String rule, String why) {
      return new WriteCheck.Refused(rule, why);
    }

    private boolean mayRead() {
      return user == null && open.who().scopes().hasEntity(item.type(), item.id());
    }

    private CompletionStage<Optional<Verdict>> refuse(String rule, String why) {
      return commands.refuse(
          types.find(item.type()), item, options, new Commands.Refusal(mayRead(), rule, why));
    }

    private WriteCheck afterUpgrade(String why) {
      return new WriteCheck.Deferred(
          new Verdict(
              item.name(), Verdict.Is.WAIT, null, Frame.Problem.SCHEMA, why, null, UPGRADE_PAUSE));
    }
  }
}
