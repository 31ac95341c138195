package dev.converge.edge.protocol.internal;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Frames from JSON. */
final class FrameReader {
  private FrameReader() {}

  static Frame read(Part part, Limits limits) {
    String name = part.text("frame");
    return switch (name) {
      case "hello" -> hello(part);
      case "write" -> write(part, limits);
      case "read" ->
          new Frame.Read(
              part.number("ask"),
              part.text("t"),
              part.text("k"),
              level(part),
              part.textOrNull("after"),
              part.flag("linearizable"));
      case "got" ->
          new Frame.Got(
              part.number("ask"),
              part.textOrNull("from"),
              filters(part, "behind"),
              part.number("delay", 0),
              part.small("room", 0),
              part.has("digest") ? digest(part) : null,
              holds(part),
              checks(part));
      case "lost" -> lost(part);
      case "mark" -> new Frame.Mark(part.text("history"), part.number("now", 0));
      case "reset" ->
          new Frame.Reset(part.text("history"), part.textOrNull("kept"), part.flag("removed"));
      case "presence" -> presence(part);
      case "peers" -> peers(part);
      case "slow" -> new Frame.Slow(part.number("ms", 0), part.small("items", 0));
      case "part" ->
          new Frame.Piece(
              part.number("ask"),
              part.checked("sum", part.text("sum"), Parts::checkSum),
              part.small("size", 0),
              part.small("at", 0),
              part.has("bytes") ? part.text("bytes") : "");
      case "have" ->
          new Frame.Have(part.number("ask"), part.small("upTo", 0), part.small("size", 0));
      case "welcome" -> welcome(part);
      case "verdicts" -> verdicts(part);
      case "changes" ->
          new Frame.Changes(
              part.number("ask"),
              states(part),
              part.text("from"),
              part.number("finalTo", 0),
              part.flag("more"),
              part.has("access") ? access(part.part("access")) : null,
              part.has("sums") ? sums(part) : null,
              part.flag("lagging"),
              part.flag("continues"));
      case "answer" ->
          new Frame.Answer(
              part.number("ask"),
              part.has("item") ? state(part.part("item")) : null,
              part.has("problem") ? problem(part.part("problem")) : null,
              part.flag("linearizable"));
      case "problem" -> problem(part);
      default -> new Frame.Unknown(name);
    };
  }

  private static Frame hello(Part part) {
    List<JsonNode> protocol = part.list("protocol");
    if (protocol.size() != 2 || !protocol.get(0).isInt() || !protocol.get(1).isInt()) {
      throw part.wrong("protocol", "two numbers: the lowest and highest supported version");
    }
    Map<String, Integer> types = new TreeMap<>();
    for (Map.Entry<String, JsonNode> type : part.entries("types").properties()) {
      if (!type.getValue().isInt()) {
        throw part.wrong("types", "a number for each type");
      }
      types.put(type.getKey(), type.getValue().intValue());
    }
    return new Frame.Hello(
        protocol.get(0).intValue(),
        protocol.get(1).intValue(),
        part.checked("device", part.text("device"), WriteName::checkDevice),
        part.checked("run", part.text("run"), WriteName::checkRun),
        part.has("client") ? part.text("client") : "",
        types,
        filters(part, "want"),
        new TreeSet<>(part.texts("code")),
        part.number("now"),
        part.number("lastSync", 0),
        part.small("pending", 0),
        part.number("oldest", 0),
        new TreeSet<>(part.texts("can")),
        part.textOrNull("history"));
  }

  private static Digest digest(Part part) {
    List<JsonNode> numbers = part.list("digest");
    if (numbers.size() != 3
        || !numbers.get(0).isInt()
        || !numbers.get(1).isInt()
        || !(numbers.get(2).isInt() || numbers.get(2).isLong())) {
      throw part.wrong("digest", "three numbers: part, parts and sum");
    }
    return part.checked(
        "digest",
        numbers,
        all -> new Digest(all.get(0).intValue(), all.get(1).intValue(), all.get(2).longValue()));
  }

  private static List<Filter> holds(Part part) {
    List<Filter> holds = filters(part, "holds");
    if (holds.isEmpty()) {
      return holds;
    }
    if (holds.stream().anyMatch(filter -> filter.ids().isEmpty())) {
      throw part.wrong("holds", "an array of filters with ids");
    }
    if (holds.stream().mapToInt(filter -> filter.ids().size()).sum() > Frame.Got.MAX_HOLDS) {
      throw part.tooLarge("holds", Frame.Got.MAX_HOLDS + " ids");
    }
    return holds;
  }

  private static List<Loss.Check> checks(Part part) {
    List<Part> parts = part.parts("check");
    if (parts.size() > Loss.Check.MAX) {
      throw part.tooLarge("check", Loss.Check.MAX + " entities");
    }
    List<Loss.Check> checks = new ArrayList<>();
    for (Part one : parts) {
      List<WriteName> lost = new ArrayList<>();
      one.texts("lost").forEach(name -> lost.add(one.checked("lost", name, WriteName::parse)));
      checks.add(new Loss.Check(one.text("t"), one.text("k"), lost));
    }
    return checks;
  }

  private static Frame lost(Part part) {
    List<Loss> items = new ArrayList<>();
    for (Part one : part.parts("items")) {
      WriteName name = one.checked("n", one.text("n"), WriteName::parse);
      items.add(new Loss(name, one.textOrNull("code"), one.textOrNull("why")));
    }
    return new Frame.Lost(items);
  }

  private static Frame.Access access(Part part) {
    return new Frame.Access(part.texts("groups"), part.has("token") ? part.text("token") : "");
  }

  private static List<Frame.Sum> sums(Part part) {
    List<Frame.Sum> sums = new ArrayList<>();
    for (Part one : part.parts("sums")) {
      sums.add(new Frame.Sum(one.text("group"), one.small("filter", 0), one.number("sum", 0)));
    }
    return sums;
  }

  private static List<Verdict.Violation> errors(Part part) {
    List<Verdict.Violation> errors = new ArrayList<>();
    for (Part one : part.parts("errors")) {
      errors.add(new Verdict.Violation(one.text("path"), one.text("message")));
    }
    return errors;
  }

  private static Frame presence(Part part) {
    JsonNode state = part.has("state") ? part.any("state") : null;
    if (state != null && FrameCodec.bytes(state).length > Frame.Presence.MAX_STATE) {
      throw part.tooLarge("state", Frame.Presence.MAX_STATE + " bytes");
    }
    if (state != null && depth(state) > Frame.Presence.MAX_DEPTH) {
      throw part.tooLarge("state", Frame.Presence.MAX_DEPTH + " levels");
    }
    return new Frame.Presence(part.text("t"), part.text("k"), state);
  }

  private static int depth(JsonNode value) {
    int deepest = 0;
    for (JsonNode inner : value) {
      deepest = Math.max(deepest, depth(inner));
    }
    return value.isContainerNode() ? deepest + 1 : 0;
  }

  private static Frame peers(Part part) {
    List<Frame.Peer> peers = new ArrayList<>();
    for (Part one : part.parts("peers")) {
      peers.add(
          new Frame.Peer(
              one.text("device"), one.text("run"), one.any("state"), one.textOrNull("user")));
    }
    return new Frame.Peers(part.text("t"), part.text("k"), peers, part.flag("denied"));
  }

  private static Frame write(Part part, Limits limits) {
    String run = part.text("run");
    List<String> seen = part.texts("seen");
    List<Part> parts = part.parts("items");
    if (parts.size() > limits.items()) {
      throw part.tooLarge("items", limits.items() + " writes");
    }
    List<WriteItem> items = new ArrayList<>();
    for (Part one : parts) {
      int s = one.small("s", 0);
      if (s >= seen.size()) {
        throw one.wrong("s", "an index into 'seen', whose length is " + seen.size());
      }
      JsonNode command = one.any("c");
      if (!command.isObject()) {
        throw one.wrong("c", "a JSON object");
      }
      List<WriteName> own = new ArrayList<>();
      for (JsonNode name : one.list("own")) {
        own.add(name(one, "own", name, run));
      }
      items.add(
          new WriteItem(
              name(one, "n", one.any("n"), run),
              one.text("t"),
              one.text("k"),
              command,
              seen.get(s),
              own,
              one.number("at"),
              one.has("how")
                  ? one.oneOf("how", WriteItem.Corrected.class)
                  : WriteItem.Corrected.STEADY,
              one.small("v", 1),
              one.number("tried", 0),
              one.text("sum")));
    }
    return new Frame.Write(
        part.number("batch"), part.number("until"), items, part.textOrNull("access"));
  }

  private static Frame welcome(Part part) {
    Map<String, Frame.Versions> types = new TreeMap<>();
    for (Map.Entry<String, JsonNode> type : part.entries("types").properties()) {
      JsonNode is = type.getValue();
      if (!is.path(0).isInt() || !is.path(1).isInt()) {
        throw part.wrong("types", "two numbers for each type: the lowest and the current version");
      }
      types.put(type.getKey(), new Frame.Versions(is.get(0).intValue(), is.get(1).intValue()));
    }
    Part limits = part.part("limits");
    return new Frame.Welcome(
        part.small("protocol", Frame.PROTOCOL),
        part.text("node"),
        part.text("sync"),
        part.number("now"),
        types,
        filters(part, "want"),
        part.checked(
            "limits",
            limits,
            is ->
                new Limits(
                    is.small("items", Limits.DEFAULT.items()),
                    is.small("item", Limits.DEFAULT.item()),
                    is.small("message", Limits.DEFAULT.message()),
                    is.number("file", 0))),
        part.number("remember"),
        new TreeSet<>(part.texts("can")),
        filters(part, "denied"),
        part.textOrNull("user"));
  }

  private static Frame verdicts(Part part) {
    String run = part.text("run");
    List<Verdict> items = new ArrayList<>();
    for (Part one : part.parts("items")) {
      items.add(
          new Verdict(
              name(one, "n", one.any("n"), run),
              one.oneOf("is", Verdict.Is.class),
              one.textOrNull("place"),
              one.textOrNull("rule"),
              one.textOrNull("why"),
              one.textOrNull("conflict"),
              one.number("after", 0),
              errors(one),
              one.textOrNull("code")));
    }
    List<WriteName> safe = new ArrayList<>();
    for (JsonNode name : part.list("safe")) {
      safe.add(name(part, "safe", name, run));
    }
    return new Frame.Verdicts(part.number("batch", 0), items, safe);
  }

  private static List<EntityState> states(Part part) {
    List<EntityState> states = new ArrayList<>();
    for (Part one : part.parts("items")) {
      states.add(state(one));
    }
    return states;
  }

  private static EntityState state(Part part) {
    EntityState state =
        new EntityState(
            part.text("t"),
            part.text("k"),
            part.text("seen"),
            part.number("time", 0),
            part.anyOrNull("state"),
            part.small("form", 0),
            part.textOrNull("version"),
            part.textOrNull("erased"),
            part.has("patch") ? new StatePatch(part.text("base"), part.any("patch")) : null,
            part.flag("gone"),
            part.has("problem") ? problem(part.part("problem")) : null,
            part.texts("groups"),
            part.flag("together"));
    if (state.state() == null
        && state.erased() == null
        && state.patch() == null
        && state.problem() == null
        && !state.gone()) {
      throw part.wrong("state", "present unless 'patch', 'gone', 'erased' or 'problem' is set");
    }
    return state;
  }

  private static Frame.Problem problem(Part part) {
    return new Frame.Problem(
        part.text("code"),
        part.has("detail") ? part.text("detail") : "",
        part.textOrNull("field"),
        part.number("after", 0),
        part.small("lowest", 0));
  }

  private static boolean level(Part part) {
    String level = part.has("level") ? part.text("level") : "causal";
    if (!level.equals("strong") && !level.equals("causal")) {
      throw part.wrong("level", "strong or causal");
    }
    return level.equals("strong");
  }

  private static List<Filter> filters(Part part, String field) {
    List<Filter> filters = new ArrayList<>();
    int ids = 0;
    int values = 0;
    for (Part one : part.parts(field)) {
      String type = one.text("type");
      String prefix = one.textOrNull("prefix");
      Filter filter =
          one.checked(
              "ids", one.texts("ids"), some -> new Filter(type, new TreeSet<>(some), prefix));
      ids += filter.ids().size();
      if (ids > Filter.MAX_IDS) {
        throw part.tooLarge(field, Filter.MAX_IDS + " ids");
      }
      Map<String, List<JsonNode>> where = new TreeMap<>();
      for (Map.Entry<String, JsonNode> condition : one.entries("where").properties()) {
        List<JsonNode> allowed =
            condition.getValue().isArray()
                ? one.part("where").list(condition.getKey())
                : List.of(condition.getValue());
        where.put(condition.getKey(), allowed);
        values += allowed.size();
      }
      if (values > Filter.MAX_VALUES) {
        throw part.tooLarge(field, Filter.MAX_VALUES + " values in conditions");
      }
      filters.add(one.checked("where", where, all -> new Filter(type, filter.ids(), prefix, all)));
    }
    return filters;
  }

  /** Reads a write's name, given in full or as a number in the frame's run. */
  private static WriteName name(Part part, String field, JsonNode name, String run) {
    if (name.isTextual()) {
      return part.checked(field, name.textValue(), WriteName::parse);
    }
    if (!name.isIntegralNumber() || !name.canConvertToLong()) {
      throw part.wrong(field, "a write number or run.number");
    }
    return part.checked(field, name.longValue(), number -> new WriteName(run, number));
  }
}
