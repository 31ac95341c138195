package dev.converge.node.sync.region;

import static dev.converge.node.changes.remote.SyncWire.TEXT;
import static dev.converge.node.changes.remote.SyncWire.TEXT_SET;
import static dev.converge.node.changes.remote.SyncWire.VARINT;
import static dev.converge.replica.remote.Wire.FIXED64;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.Verdict.Violation;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.edge.protocol.internal.WriteItem.Corrected;
import dev.converge.engine.event.OriginId;
import dev.converge.escrow.Escrow;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.PrincipalJson;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.partition.Commands;
import dev.converge.node.sync.partition.Commands.Refusal;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.EntityCommands;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.RunOptions;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.threads.Failures;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a device's write, on its way from the worker that has the session to the host of
 * its entity. Role, scopes, quotas and size have been checked; rules and schemas apply at the host.
 * Its components, and those of the records in it, define a message format.
 *
 * @param user with all groups; null for a caller who is not subject to access rules
 * @param refusal set if the write is only to be looked up; see {@code Commands.refuse}
 */
record ForwardedWrite(
    WriteItem item, RunOptions options, @Nullable User user, @Nullable Refusal refusal) {
  /** Leaves out the item's context and checksum, which are part of the options by now. */
  private static final Wire<WriteItem> ITEM =
      Wire.of(
          WriteItem.class,
          Wire.of(WriteName.class, VARINT.at("number")).at("name"),
          TEXT.at("type"),
          TEXT.at("id"),
          Wire.BYTES.<JsonNode>as(FrameCodec::json, FrameCodec::bytes).at("command"),
          Wire.constant("").at("seen"),
          Wire.constant(List.of()).at("own"),
          FIXED64.at("at"),
          Wire.STRING.<Corrected>as(Corrected::valueOf, Corrected::name).at("how"),
          FIXED64.at("tried"),
          Wire.constant("").at("sum"));

  /** The format in which 0.7.0 sends the writes of users without claims. */
  static final Wire<ForwardedWrite> WITHOUT_CLAIMS = wire(Wire.constant(Map.of()));

  static final Wire<ForwardedWrite> WIRE =
      wire(TEXT.as(PrincipalJson::readClaims, PrincipalJson::writeClaims));

  private static final Wire<List<Violation>> VIOLATIONS =
      Wire.of(Violation.class, TEXT.at("path"), TEXT.at("message")).list();

  private static Wire<ForwardedWrite> wire(Wire<Map<String, Object>> claims) {
    return Wire.of(
            ForwardedWrite.class,
            ITEM.at("item"),
            Wire.of(User.class, TEXT.at("id"), TEXT_SET.at("groups"), claims.at("claims"))
                .nullableAt("user"),
            Wire.of(Refusal.class, TEXT.at("rule"), TEXT.at("why")).nullableAt("refusal"))
        .as(write -> write, ForwardedWrite::withoutRefusedCommand);
  }

  /** Runs the attempt at the host. Never fails. */
  CompletableFuture<Optional<Verdict>> run(DeviceTypes types, EntityCommands commands) {
    return CompletableFuture.allOf()
        .thenCompose(_ -> attempt(types, commands))
        .exceptionally(this::undecided);
  }

  private CompletionStage<Optional<Verdict>> attempt(DeviceTypes types, EntityCommands commands) {
    return refusal != null
        ? commands.refuse(types.find(item.type()), item, options, refusal)
        : commands.parse(typeIn(types), item, user).run(optionsIn(types));
  }

  /** Runs the parts of a batch at the host; see {@link Commands#runTogether}. Never fails. */
  static CompletionStage<List<Optional<Verdict>>> runTogether(
      List<ForwardedWrite> parts, DeviceTypes types, EntityCommands commands) {
    return CompletableFuture.allOf()
        .thenApply(_ ->
            parts.stream()
                .map(it -> new Commands.Part(it.typeIn(types), it.item, it.optionsIn(types)))
                .toList())
        .thenCompose(typed -> commands.runTogether(typed, parts.get(0).user))
        .exceptionally(error -> parts.stream().map(it -> it.undecided(error)).toList());
  }

  /** A worker of 0.7.0 does not name the device as the author of a command to an escrow. */
  RunOptions optionsIn(DeviceTypes types) {
    OriginId request = options.request();
    return request != null && options.author() == null && Escrow.is(typeIn(types).type())
        ? options.by(WriteName.device(request.value()))
        : options;
  }

  private HostedType<?, ?, ?> typeIn(DeviceTypes types) {
    HostedType<?, ?, ?> type = types.find(item.type());
    if (type == null || item.schema() > types.version(type)) {
      throw new EntityUnavailableException(
          "the partition's host lacks this version of '" + item.type() + "'; upgrade all workers",
          null);
    }
    return type;
  }

  /** Returns the verdict for an attempt whose outcome is unknown. */
  Optional<Verdict> undecided(Throwable error) {
    String why = String.valueOf(Failures.cause(error).getMessage());
    return Optional.of(EntityCommands.undecided(item, why));
  }

  private ForwardedWrite withoutRefusedCommand() {
    return refusal == null
        ? this
        : new ForwardedWrite(item.withCommand(NullNode.instance), options, user, refusal);
  }

  /** Returns the format of the results of these attempts, which omits their count and names. */
  static Wire<List<Optional<Verdict>>> verdicts(List<ForwardedWrite> writes) {
    return new Wire<>(
        (out, results) -> results.forEach(result -> writeVerdict(out, result)),
        in -> writes.stream().map(write -> write.readVerdict(in)).toList());
  }

  private static void writeVerdict(BinaryWriter out, Optional<Verdict> result) {
    out.writeBoolean(result.isPresent());
    result.ifPresent(verdict -> {
      out.writeString(verdict.is().name());
      TEXT.writeNullable(out, verdict.place());
      TEXT.writeNullable(out, verdict.rule());
      TEXT.writeNullable(out, verdict.why());
      // A refusal has no conflict, and the devices behind a worker of 0.7.0 ignore it there.
      TEXT.writeNullable(
          out, verdict.is() == Verdict.Is.REFUSED ? verdict.code() : verdict.conflict());
      VIOLATIONS.write(out.writeVarint(verdict.after()), verdict.errors());
    });
  }

  private Optional<Verdict> readVerdict(BinaryReader in) {
    if (!in.readBoolean()) {
      return Optional.empty();
    }
    Verdict.Is is = Verdict.Is.valueOf(in.readString());
    String place = TEXT.readNullable(in);
    String rule = TEXT.readNullable(in);
    String why = TEXT.readNullable(in);
    String detail = TEXT.readNullable(in);
    boolean isRefused = is == Verdict.Is.REFUSED;
    return Optional.of(
        new Verdict(
            item.name(),
            is,
            place,
            rule,
            why,
            isRefused ? null : detail,
            in.readVarint(),
            VIOLATIONS.read(in),
            isRefused ? detail : null));
  }
}
