package dev.converge.distributeddata;

import dev.converge.crdt.binary.CausalCodec;
import dev.converge.crdt.binary.Codecs;
import dev.converge.crdt.binary.CrdtCodec;
import dev.converge.crdt.binary.ElementCodec;
import dev.converge.crdt.sequence.RGA;
import dev.converge.crdt.sequence.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The name of a codec, as {@code ormap<string,orset<long>>}, and the codec that {@link Codecs} puts
 * together for it.
 */
final class CodecName {
  /** Deeper ones are nobody's: names come from other nodes. */
  private static final int MAX_DEPTH = 16;

  private static final Map<String, ElementCodec<?>> ELEMENTS =
      Stream.of(
              Codecs.string(),
              Codecs.int64(),
              Codecs.int32(),
              Codecs.integer(),
              Codecs.bool(),
              Codecs.float64(),
              Codecs.uuid(),
              Codecs.bytes(),
              Codecs.any())
          .collect(Collectors.toUnmodifiableMap(ElementCodec::name, Function.identity()));

  private final String type;
  private final List<String> parameters;
  private final int depth;

  CodecName(String name) {
    this(name, 0);
  }

  private CodecName(String name, int depth) {
    int open = name.indexOf('<');
    boolean isPlain = open < 0 || !name.endsWith(">");
    this.type = isPlain ? name : name.substring(0, open);
    this.parameters = isPlain ? List.of() : split(name.substring(open + 1, name.length() - 1));
    this.depth = depth;
  }

  /** Splits at the commas that are outside brackets. */
  private static List<String> split(String text) {
    List<String> parts = new ArrayList<>();
    int open = 0;
    int from = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      open += c == '<' ? 1 : c == '>' ? -1 : 0;
      if (c == ',' && open == 0) {
        parts.add(text.substring(from, i));
        from = i + 1;
      }
    }
    parts.add(text.substring(from));
    return parts;
  }

  /** Returns the codec of this name, or null if there is none. */
  @Nullable CrdtCodec<?> codec() {
    CrdtCodec<?> causal = causal();
    if (causal != null) {
      return causal;
    }
    ElementCodec<?> element = element(0);
    return switch (type + parameters.size()) {
      case "gcounter0" -> Codecs.gCounter();
      case "pncounter0" -> Codecs.pnCounter();
      case "boundedcounter0" -> Codecs.boundedCounter();
      case "text0" -> Text.codec();
      case "gset1" -> element == null ? null : Codecs.gSet(element);
      case "lwwregister1" -> element == null ? null : Codecs.lwwRegister(element);
      case "rga1" -> element == null ? null : RGA.codec(element);
      default -> null;
    };
  }

  private @Nullable CausalCodec<?> causal() {
    ElementCodec<?> first = element(0);
    return switch (type + parameters.size()) {
      case "causalgcounter0" -> Codecs.causalGCounter();
      case "causalpncounter0" -> Codecs.causalPNCounter();
      case "ewflag0" -> Codecs.enableWinsFlag();
      case "dwflag0" -> Codecs.disableWinsFlag();
      case "variant0" -> Codecs.variant(Codecs.any());
      default -> first == null ? null : causal(first);
    };
  }

  private @Nullable CausalCodec<?> causal(ElementCodec<?> first) {
    ElementCodec<?> second = element(1);
    return switch (type + parameters.size()) {
      case "orset1" -> Codecs.orSet(first);
      case "causalgset1" -> Codecs.causalGSet(first);
      case "causallwwregister1" -> Codecs.causalLwwRegister(first);
      case "rwset1" -> Codecs.rwSet(first);
      case "lwwset1" -> Codecs.lwwElementSet(first);
      case "mvregister1" -> Codecs.mvRegister(first);
      case "lwwmap2" -> second == null ? null : Codecs.lwwMap(first, second);
      case "ormap2" -> {
        CausalCodec<?> value =
            depth == MAX_DEPTH ? null : new CodecName(parameters.get(1), depth + 1).causal();
        yield value == null ? null : Codecs.orMap(first, value);
      }
      default -> null;
    };
  }

  private @Nullable ElementCodec<?> element(int index) {
    return index < parameters.size() ? ELEMENTS.get(parameters.get(index)) : null;
  }
}
