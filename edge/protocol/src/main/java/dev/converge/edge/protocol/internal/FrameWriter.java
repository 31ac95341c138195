package dev.converge.edge.protocol.internal;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Frames as JSON. What has its usual value is left out. */
final class FrameWriter {
  private FrameWriter() {}

  static ObjectNode write(Frame frame) {
    if (frame instanceof Frame.Hello hello) {
      return hello(hello);
    } else if (frame instanceof Frame.Write write) {
      return write(write);
    } else if (frame instanceof Frame.Read read) {
      ObjectNode node = named("read").put("ask", read.ask());
      node.put("t", read.type()).put("k", read.id());
      node.put("level", read.strong() ? "strong" : "causal");
      text(node, "after", read.after());
      return read.linearizable() ? node.put("linearizable", true) : node;
    } else if (frame instanceof Frame.Got got) {
      ObjectNode node = text(named("got").put("ask", got.ask()), "from", got.from());
      filters(node, "behind", got.behind());
      number(number(node, "delay", got.delay()), "room", got.room());
      Digest digest = got.digest();
      if (digest != null) {
        node.putArray("digest").add(digest.part()).add(digest.parts()).add(digest.sum());
      }
      filters(node, "holds", got.holds());
      for (Loss.Check check : got.check()) {
        ObjectNode one = node.withArrayProperty("check").addObject();
        names(one.put("t", check.type()).put("k", check.id()), "lost", check.lost(), "");
      }
      return node;
    } else if (frame instanceof Frame.Lost lost) {
      ObjectNode node = named("lost");
      ArrayNode items = node.putArray("items");
      for (Loss loss : lost.items()) {
        ObjectNode one = items.addObject().put("n", loss.name().text());
        text(text(one, "code", loss.code()), "why", loss.why());
      }
      return node;
    } else if (frame instanceof Frame.Mark mark) {
      return number(named("mark").put("history", mark.history()), "now", mark.now());
    } else if (frame instanceof Frame.Reset reset) {
      ObjectNode node = text(named("reset").put("history", reset.history()), "kept", reset.kept());
      return reset.removed() ? node.put("removed", true) : node;
    } else if (frame instanceof Frame.Presence presence) {
      ObjectNode node = named("presence").put("t", presence.type()).put("k", presence.id());
      return presence.state() == null ? node : node.set("state", presence.state());
    } else if (frame instanceof Frame.Peers peers) {
      return peers(peers);
    } else if (frame instanceof Frame.Slow slow) {
      return number(number(named("slow"), "ms", slow.millis()), "items", slow.items());
    } else if (frame instanceof Frame.Piece piece) {
      ObjectNode node = named("part").put("ask", piece.ask()).put("sum", piece.sum());
      number(node.put("size", piece.size()), "at", piece.at());
      return piece.bytes().isEmpty() ? node : node.put("bytes", piece.bytes());
    } else if (frame instanceof Frame.Have have) {
      return number(named("have").put("ask", have.ask()), "upTo", have.upTo())
          .put("size", have.size());
    } else if (frame instanceof Frame.Welcome welcome) {
      return welcome(welcome);
    } else if (frame instanceof Frame.Verdicts verdicts) {
      return verdicts(verdicts);
    } else if (frame instanceof Frame.Changes changes) {
      return changes(changes);
    } else if (frame instanceof Frame.Answer answer) {
      ObjectNode node = named("answer").put("ask", answer.ask());
      if (answer.item() != null) {
        node.set("item", state(answer.item()));
      }
      if (answer.problem() != null) {
        node.set("problem", problem(object(), answer.problem()));
      }
      return answer.linearizable() ? node.put("linearizable", true) : node;
    } else if (frame instanceof Frame.Problem problem) {
      return problem(named("problem"), problem);
    }
    return named(((Frame.Unknown) frame).name());
  }

  private static ObjectNode hello(Frame.Hello hello) {
    ObjectNode node = named("hello");
    node.putArray("protocol").add(hello.lowest()).add(hello.highest());
    node.put("device", hello.device()).put("run", hello.run()).put("client", hello.client());
    ObjectNode types = node.putObject("types");
    new TreeMap<>(hello.types()).forEach(types::put);
    filters(node, "want", hello.want());
    if (!hello.code().isEmpty()) {
      hello.code().forEach(node.putArray("code")::add);
    }
    node.put("now", hello.now());
    number(node, "lastSync", hello.lastSync());
    number(node, "pending", hello.pending());
    capabilities(number(node, "oldest", hello.oldest()), hello.can());
    return text(node, "history", hello.history());
  }

  private static ObjectNode capabilities(ObjectNode node, Set<String> can) {
    if (!can.isEmpty()) {
      new TreeSet<>(can).forEach(node.putArray("can")::add);
    }
    return node;
  }

  private static ObjectNode changes(Frame.Changes changes) {
    ObjectNode node = named("changes").put("ask", changes.ask());
    ArrayNode items = node.putArray("items");
    changes.items().forEach(item -> items.add(state(item)));
    node.put("from", changes.from());
    number(node, "finalTo", changes.finalTo());
    if (changes.more()) {
      node.put("more", true);
    }
    if (changes.continues()) {
      node.put("continues", true);
    }
    if (changes.lagging()) {
      node.put("lagging", true);
    }
    Frame.Access access = changes.access();
    if (access != null) {
      ObjectNode one = node.putObject("access");
      access.groups().forEach(one.putArray("groups")::add);
      one.put("token", access.token());
    }
    List<Frame.Sum> sums = changes.sums();
    if (sums != null) {
      ArrayNode all = node.putArray("sums");
      for (Frame.Sum sum : sums) {
        all.addObject().put("group", sum.group()).put("filter", sum.filter()).put("sum", sum.sum());
      }
    }
    return node;
  }

  private static ObjectNode peers(Frame.Peers peers) {
    ObjectNode node = named("peers").put("t", peers.type()).put("k", peers.id());
    ArrayNode all = node.putArray("peers");
    for (Frame.Peer peer : peers.peers()) {
      ObjectNode one = all.addObject().put("device", peer.device()).put("run", peer.run());
      one.set("state", peer.state());
      text(one, "user", peer.user());
    }
    return peers.denied() ? node.put("denied", true) : node;
  }

  private static ObjectNode write(Frame.Write write) {
    ObjectNode node = named("write").put("batch", write.batch()).put("until", write.until());
    String run = write.items().isEmpty() ? "" : write.items().get(0).name().run();
    node.put("run", run);
    Map<String, Integer> seen = new LinkedHashMap<>();
    write.items().forEach(item -> seen.putIfAbsent(item.seen(), seen.size()));
    seen.keySet().forEach(node.putArray("seen")::add);
    ArrayNode items = node.putArray("items");
    for (WriteItem item : write.items()) {
      ObjectNode one = items.addObject();
      name(one, "n", item.name(), run);
      one.put("t", item.type()).put("k", item.id()).set("c", item.command());
      number(one, "s", seen.getOrDefault(item.seen(), 0));
      names(one, "own", item.own(), run);
      one.put("at", item.at());
      if (item.how() != WriteItem.Corrected.STEADY) {
        one.put("how", name(item.how()));
      }
      number(one, "v", item.schema() == 1 ? 0 : item.schema());
      number(one, "tried", item.tried());
      one.put("sum", item.sum());
    }
    return text(node, "access", write.access());
  }

  private static ObjectNode welcome(Frame.Welcome welcome) {
    ObjectNode node = named("welcome").put("protocol", welcome.protocol());
    node.put("node", welcome.node()).put("sync", welcome.sync()).put("now", welcome.now());
    ObjectNode types = node.putObject("types");
    new TreeMap<>(welcome.types())
        .forEach((type, is) -> types.putArray(type).add(is.lowest()).add(is.present()));
    filters(node, "want", welcome.want());
    Limits limits = welcome.limits();
    ObjectNode sizes =
        node.putObject("limits")
            .put("items", limits.items())
            .put("item", limits.item())
            .put("message", limits.message());
    number(sizes, "file", limits.file());
    capabilities(node.put("remember", welcome.remember()), welcome.can());
    filters(node, "denied", welcome.denied());
    return text(node, "user", welcome.user());
  }

  private static ObjectNode verdicts(Frame.Verdicts verdicts) {
    ObjectNode node = named("verdicts");
    number(node, "batch", verdicts.batch());
    String run =
        !verdicts.items().isEmpty()
            ? verdicts.items().get(0).name().run()
            : verdicts.safe().isEmpty() ? "" : verdicts.safe().get(0).run();
    node.put("run", run);
    ArrayNode items = node.putArray("items");
    for (Verdict verdict : verdicts.items()) {
      ObjectNode one = items.addObject();
      name(one, "n", verdict.name(), run);
      one.put("is", name(verdict.is()));
      text(one, "place", verdict.place());
      text(one, "rule", verdict.rule());
      text(one, "code", verdict.code());
      text(one, "why", verdict.why());
      text(one, "conflict", verdict.conflict());
      number(one, "after", verdict.after());
      if (!verdict.errors().isEmpty()) {
        ArrayNode errors = one.putArray("errors");
        for (Verdict.Violation error : verdict.errors()) {
          errors.addObject().put("path", error.path()).put("message", error.message());
        }
      }
    }
    names(node, "safe", verdicts.safe(), run);
    return node;
  }

  private static ObjectNode state(EntityState item) {
    ObjectNode node = object().put("t", item.type()).put("k", item.id()).put("seen", item.seen());
    number(node, "time", item.time());
    if (item.state() != null) {
      node.set("state", item.state());
    }
    if (item.patch() != null) {
      node.put("base", item.patch().base()).set("patch", item.patch().steps());
    }
    if (item.gone()) {
      node.put("gone", true);
    }
    if (item.together()) {
      node.put("together", true);
    }
    number(node, "form", item.form());
    text(node, "version", item.version());
    text(node, "erased", item.erased());
    if (!item.groups().isEmpty()) {
      item.groups().forEach(node.putArray("groups")::add);
    }
    return item.problem() == null ? node : node.set("problem", problem(object(), item.problem()));
  }

  private static ObjectNode problem(ObjectNode node, Frame.Problem problem) {
    node.put("code", problem.code()).put("detail", problem.detail());
    text(node, "field", problem.field());
    number(node, "after", problem.after());
    return number(node, "lowest", problem.lowest());
  }

  private static void filters(ObjectNode node, String field, List<Filter> filters) {
    if (!filters.isEmpty()) {
      ArrayNode all = node.putArray(field);
      for (Filter filter : filters) {
        ObjectNode one = all.addObject().put("type", filter.type());
        if (filter.prefix() == null) {
          filter.ids().forEach(one.putArray("ids")::add);
        } else {
          one.put("prefix", filter.prefix());
        }
        filter
            .where()
            .forEach((path, values) ->
                one.withObjectProperty("where")
                    .set(
                        path, values.size() == 1 ? values.get(0) : one.arrayNode().addAll(values)));
      }
    }
  }

  private static void names(ObjectNode node, String field, List<WriteName> names, String run) {
    if (!names.isEmpty()) {
      ArrayNode all = node.putArray(field);
      for (WriteName name : names) {
        if (name.run().equals(run)) {
          all.add(name.number());
        } else {
          all.add(name.text());
        }
      }
    }
  }

  private static void name(ObjectNode node, String field, WriteName name, String run) {
    if (name.run().equals(run)) {
      node.put(field, name.number());
    } else {
      node.put(field, name.text());
    }
  }

  /** Returns the name of an enum's constant in JSON. */
  static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static ObjectNode named(String frame) {
    return object().put("frame", frame);
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  private static ObjectNode text(ObjectNode node, String field, @Nullable String value) {
    return value == null ? node : node.put(field, value);
  }

  private static ObjectNode number(ObjectNode node, String field, long value) {
    return value == 0 ? node : node.put(field, value);
  }
}
