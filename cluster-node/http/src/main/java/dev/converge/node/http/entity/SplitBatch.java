package dev.converge.node.http.entity;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.node.http.Call;
import dev.converge.node.http.Problem;
import dev.converge.node.http.WriteOutcomes;
import dev.converge.node.http.entity.EntityWrites.Done;
import dev.converge.node.http.forwarding.Forwarding;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.node.json.Json;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.partition.PartitionLayout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/**
 * A batch of commands on a worker. The host of each partition receives the batch with null in place
 * of the other commands, so that errors name the positions that the client knows.
 */
final class SplitBatch {
  private final Forwarding forwarding;
  private final PartitionLayout layout;

  SplitBatch(Forwarding forwarding) {
    this.forwarding = forwarding;
    this.layout = forwarding.layout();
  }

  /** Returns whether this node is a worker. */
  boolean isNeeded() {
    return forwarding.isEnabled();
  }

  /**
   * Returns the result of each command. A missing partition fails only its own commands.
   *
   * @param invalid reports the command at a position, which has no id
   */
  List<CompletableFuture<Done>> run(
      Call call, List<JsonNode> commands, IntFunction<CompletionStage<Done>> invalid) {
    Map<Integer, List<Integer>> positions = new TreeMap<>();
    Map<Integer, CompletableFuture<Done>> results = new TreeMap<>();
    for (int i = 0; i < commands.size(); i++) {
      JsonNode id = commands.get(i).path("id");
      if (id.isTextual()) {
        positions.computeIfAbsent(layout.partitionOf(id.asText()), _ -> new ArrayList<>()).add(i);
      } else {
        results.put(i, invalid.apply(i).toCompletableFuture());
      }
    }
    positions.forEach((partition, own) -> {
      CompletableFuture<List<Done>> part = send(call, partition, commands, own);
      for (int i = 0; i < own.size(); i++) {
        int index = i;
        results.put(own.get(i), part.thenApply(all -> all.get(index)));
      }
    });
    return List.copyOf(results.values());
  }

  private CompletableFuture<List<Done>> send(
      Call call, int partition, List<JsonNode> commands, List<Integer> own) {
    ObjectNode body = Json.object();
    ArrayNode part = body.putArray("commands");
    commands.forEach(_ -> part.addNull());
    own.forEach(position -> part.set(position, commands.get(position)));
    boolean isRepeatable = own.stream().allMatch(position -> commands.get(position).has("key"));
    return forwarding
        .send(call, partition, Json.write(body), isRepeatable)
        .thenApply(
            reply -> reply.status() == 200 ? read(reply.body()) : failed(own.size(), reply.json()))
        .exceptionally(error ->
            own.stream()
                .map(position -> failed(Problem.of(error), commands.get(position)))
                .toList())
        .toCompletableFuture();
  }

  private static JsonNode raw(String json) {
    return JsonNodeFactory.instance.rawValueNode(new RawValue(json));
  }

  private static List<Done> failed(int count, JsonNode problem) {
    return Collections.nCopies(count, new Done(() -> problem, null, false));
  }

  private static Done failed(Problem problem, JsonNode command) {
    ObjectNode json = WriteOutcomes.stated(problem, command.path("key").textValue()).json();
    return new Done(() -> json, null, false);
  }

  /** Returns the response of a host to its part of a batch. */
  static HttpResponse response(List<Done> results) {
    BinaryWriter out = new BinaryWriter().writeVarint(results.size());
    for (Done done : results) {
      SessionToken token = done.token();
      out.writeBytes(Json.show(done.shown().get())).writeBoolean(done.late());
      out.writeString(token == null ? "" : token.text());
    }
    return HttpResponse.create().withBody(MediaTypes.OCTET_STREAM, out.toByteArray());
  }

  private static List<Done> read(byte[] bytes) {
    BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
    List<Done> results = new ArrayList<>();
    for (int left = in.readCount(3); left > 0; left--) {
      byte[] shown = in.readBytes();
      boolean isLate = in.readBoolean();
      String token = in.readString();
      results.add(
          new Done(
              () -> raw(new String(shown, UTF_8)),
              token.isEmpty() ? null : SessionToken.parse(token),
              isLate));
    }
    return results;
  }
}
