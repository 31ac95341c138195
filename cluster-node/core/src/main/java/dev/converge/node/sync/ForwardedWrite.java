package dev.converge.node.sync;

import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.edge.protocol.FrameCodec;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteItem;
import dev.converge.edge.protocol.WriteName;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.Commands.Refusal;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.remote.Wire;
import dev.converge.pekko.threads.Failures;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a device's write, on its way from the worker that has the session to the host of
 * its entity. Role, scopes, quotas and size have been checked; rules and schemas apply at the host.
 *
 * @param user with all groups; null for a caller who is not subject to access rules
 * @param refusal set if the write is only to be looked up; see {@link Commands#refuse}
 */
record ForwardedWrite(
    WriteItem item, RunOptions options, @Nullable User user, @Nullable Refusal refusal) {
  /** Runs the attempt at the host. Never fails. */
  CompletableFuture<Optional<Verdict>> run(DeviceTypes types, EntityCommands commands) {
    return CompletableFuture.allOf()
        .thenCompose(now -> attempt(types, commands))
        .exceptionally(this::undecided);
  }

  private CompletionStage<Optional<Verdict>> attempt(DeviceTypes types, EntityCommands commands) {
    HostedType<?, ?, ?> type = types.find(item.type());
    if (refusal != null) {
      return commands.refuse(type, item, options, refusal);
    }
    if (type == null || item.schema() > types.version(type)) {
      throw new EntityUnavailableException(
          "the partition's host lacks this version of '" + item.type() + "'; upgrade all workers",
          null);
    }
    return commands.parse(type, item, user).run(options);
  }

  /** Returns the verdict for an attempt whose outcome is unknown. */
  Optional<Verdict> undecided(Throwable error) {
    String why = String.valueOf(Failures.cause(error).getMessage());
    return Optional.of(EntityCommands.undecided(item, why));
  }

  /** Leaves out the item's context and checksum, which are part of the options by now. */
  static void write(BinaryWriter out, ForwardedWrite write) {
    WriteItem item = write.item();
    out.writeString(item.name().run()).writeVarint(item.name().number());
    SyncWire.text(out, item.type());
    SyncWire.text(out, item.id());
    out.writeBytes(FrameCodec.bytes(write.refusal() == null ? item.command() : NullNode.instance));
    out.writeLong(item.at()).writeString(item.how().name());
    out.writeZigZag(item.schema()).writeLong(item.tried());
    Wire.OPTIONS.write(out, write.options());
    SyncWire.nullable(
        out,
        write.user(),
        (to, user) -> {
          SyncWire.text(to, user.id());
          SyncWire.texts(to, user.groups());
        });
    SyncWire.nullable(
        out,
        write.refusal(),
        (to, refusal) -> {
          SyncWire.text(to.writeBoolean(refusal.mayRead()), refusal.rule());
          SyncWire.text(to, refusal.why());
        });
  }

  static ForwardedWrite read(BinaryReader in) {
    WriteItem item =
        new WriteItem(
            new WriteName(in.readString(), in.readVarint()),
            SyncWire.text(in),
            SyncWire.text(in),
            FrameCodec.json(in.readBytes()),
            "",
            List.of(),
            in.readLong(),
            WriteItem.Corrected.valueOf(in.readString()),
            (int) in.readZigZag(),
            in.readLong(),
            "");
    return new ForwardedWrite(
        item,
        Wire.OPTIONS.read(in),
        SyncWire.nullable(
            in, from -> new User(SyncWire.text(from), Set.copyOf(SyncWire.texts(from)))),
        SyncWire.nullable(
            in, from -> new Refusal(from.readBoolean(), SyncWire.text(from), SyncWire.text(from))));
  }

  static void verdict(BinaryWriter out, Optional<Verdict> result) {
    out.writeBoolean(result.isPresent());
    result.ifPresent(
        verdict -> {
          out.writeString(verdict.is().name());
          SyncWire.nullable(out, verdict.place(), SyncWire::text);
          SyncWire.nullable(out, verdict.rule(), SyncWire::text);
          SyncWire.nullable(out, verdict.why(), SyncWire::text);
          SyncWire.nullable(out, verdict.conflict(), SyncWire::text);
          out.writeVarint(verdict.after()).writeVarint(verdict.errors().size());
          for (Verdict.Violation error : verdict.errors()) {
            SyncWire.text(out, error.path());
            SyncWire.text(out, error.message());
          }
        });
  }

  /** Reads the result of this attempt. */
  Optional<Verdict> verdict(BinaryReader in) {
    if (!in.readBoolean()) {
      return Optional.empty();
    }
    return Optional.of(
        new Verdict(
            item.name(),
            Verdict.Is.valueOf(in.readString()),
            SyncWire.nullable(in, SyncWire::text),
            SyncWire.nullable(in, SyncWire::text),
            SyncWire.nullable(in, SyncWire::text),
            SyncWire.nullable(in, SyncWire::text),
            in.readVarint(),
            SyncWire.list(
                in, from -> new Verdict.Violation(SyncWire.text(from), SyncWire.text(from)))));
  }
}
