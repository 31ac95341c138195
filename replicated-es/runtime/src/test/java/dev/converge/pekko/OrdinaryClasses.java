package dev.converge.pekko;

import static dev.converge.pekko.OrdinaryClasses.Storage.BOTH;
import static dev.converge.pekko.OrdinaryClasses.Storage.EVENTS;
import static dev.converge.pekko.OrdinaryClasses.Storage.NEITHER;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ListMultimap;
import dev.converge.crdt.GSet;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ways to write a class that holds words, which arrive in ascending order. */
@SuppressWarnings({"unused", "ArrayRecordComponent"}) // Jackson uses the members
final class OrdinaryClasses {
  private OrdinaryClasses() {}

  /** Adds a word, and lists all. These are the JDK's interfaces so that any class can have them. */
  interface Words extends Function<String, Object>, Supplier<List<String>> {}

  /** Whether a class can be stored in events and in snapshots. */
  enum Storage {
    BOTH,
    EVENTS,
    NEITHER
  }

  record Way(Storage storage, Supplier<Object> empty) {}

  static final List<Way> WAYS =
      List.of(
          new Way(BOTH, () -> new ImmutableRecord(List.of())),
          new Way(BOTH, () -> new RecordWithArrayList(new ArrayList<>())),
          new Way(BOTH, () -> new RecordWithHashMap(new HashMap<>())),
          new Way(BOTH, () -> new RecordWithArray(new String[40])),
          new Way(BOTH, () -> new BeanInImmutableMap(Map.of("only", new Bean()))),
          new Way(BOTH, () -> new BeanInOptional(Optional.of(new Bean()))),
          new Way(BOTH, () -> new JsonTree(JsonNodeFactory.instance.arrayNode())),
          new Way(BOTH, () -> new GuavaListAsList(ImmutableList.of())),
          new Way(BOTH, () -> new Generic(new Box<>(List.of()))),
          new Way(BOTH, () -> new ListedSubtypes(new End())),
          new Way(BOTH, Bean::new),
          new Way(BOTH, PublicField::new),
          new Way(BOTH, PrivateField::new),
          new Way(BOTH, InheritedField::new),
          new Way(BOTH, ImmutableWithPrivateField::new),
          new Way(BOTH, () -> new CreatorWithoutGetter("", 0)),
          new Way(BOTH, () -> new CreatorWithoutNames("", 0)),
          new Way(BOTH, () -> new PlainConstructor("")),
          new Way(BOTH, () -> StaticFactory.of("")),
          new Way(BOTH, () -> new OwnForm("")),
          new Way(BOTH, EqualsById::new),
          new Way(BOTH, WithLoggerAndCache::new),
          new Way(BOTH, WithReadOnlyView::new),
          new Way(BOTH, WithLambda::new),
          new Way(BOTH, JdkCells::new),
          new Way(BOTH, HashSetWithoutEquals::new),
          new Way(BOTH, () -> new StringAsObject("")),
          new Way(EVENTS, () -> new WithComparator(new TreeSet<>(String.CASE_INSENSITIVE_ORDER))),
          new Way(BOTH, GettersOnly::new),
          new Way(BOTH, PrivateJson::new),
          new Way(BOTH, PrivateOwnForm::new),
          new Way(EVENTS, WithAlias::new),
          new Way(NEITHER, TransientView::new),
          new Way(EVENTS, AccessOrder::new),
          new Way(EVENTS, TreeSetAsSet::new),
          new Way(NEITHER, () -> new RecordAsObject(new ImmutableRecord(List.of()))),
          new Way(NEITHER, () -> new UndeclaredSubclass(new Shouting())),
          new Way(NEITHER, () -> new GuavaList(ImmutableList.of())),
          new Way(NEITHER, PrivateCrdt::new),
          new Way(NEITHER, PrivateMultimap::new));

  /** The sources of further ways, which need an annotation processor. */
  static final String LOMBOK =
      """
      import java.util.*;
      import java.util.function.*;

      public class Generated {
        public static final List<Supplier<Object>> EMPTY =
            List.of(LombokData::new, () -> new LombokValue(List.of(), 0), LombokBuilder.builder()::build);
      }
      interface Words extends Function<String, Object>, Supplier<List<String>> {
        List<String> getWords();
        default List<String> get() { return getWords(); }
      }
      @lombok.Data class LombokData implements Words {
        private List<String> words = new ArrayList<>();
        public Object apply(String word) { words.add(word); return this; }
      }
      @lombok.Value class LombokValue implements Words {
        List<String> words;
        int count;
        public Object apply(String word) {
          List<String> more = new ArrayList<>(words);
          more.add(count, word);
          return new LombokValue(more, count + 1);
        }
      }
      @lombok.Value @lombok.Builder(toBuilder = true) @lombok.extern.jackson.Jacksonized
      class LombokBuilder implements Words {
        @lombok.Singular List<String> words;
        public Object apply(String word) { return toBuilder().word(word).build(); }
      }
      """;

  private static List<String> plus(List<String> words, String word) {
    return Stream.concat(words.stream(), Stream.of(word)).toList();
  }

  private static List<String> split(String text) {
    return text == null ? List.of() : text.lines().toList();
  }

  interface Mutable extends Words {
    void add(String word);

    @Override
    default Object apply(String word) {
      add(word);
      return this;
    }
  }

  interface InCollection extends Mutable {
    Collection<String> words();

    @Override
    default void add(String word) {
      words().add(word);
    }

    @Override
    default List<String> get() {
      return List.copyOf(words());
    }
  }

  interface InText extends Words {
    String text();

    Object with(String text);

    @Override
    default Object apply(String word) {
      return with(text() + word + "\n");
    }

    @Override
    default List<String> get() {
      return split(text());
    }
  }

  record ImmutableRecord(List<String> words) implements InCollection {
    @Override
    public Object apply(String word) {
      return new ImmutableRecord(plus(words, word));
    }
  }

  record RecordWithArrayList(List<String> words) implements InCollection {}

  record WithComparator(SortedSet<String> words) implements InCollection {}

  record RecordWithHashMap(Map<String, List<String>> lists) implements InCollection {
    @Override
    public List<String> words() {
      return lists.computeIfAbsent("only", key -> new ArrayList<>());
    }
  }

  record RecordWithArray(String[] slots) implements Mutable {
    @Override
    public void add(String word) {
      slots[get().size()] = word;
    }

    @Override
    public List<String> get() {
      return Stream.of(slots).filter(Objects::nonNull).toList();
    }
  }

  record BeanInImmutableMap(Map<String, Bean> beans) implements InCollection {
    @Override
    public List<String> words() {
      return beans.get("only").getWords();
    }
  }

  record BeanInOptional(Optional<Bean> bean) implements InCollection {
    @Override
    public List<String> words() {
      return bean.orElseThrow().getWords();
    }
  }

  record JsonTree(ArrayNode array) implements Mutable {
    @Override
    public void add(String word) {
      array.add(word);
    }

    @Override
    public List<String> get() {
      return array.valueStream().map(JsonNode::asText).toList();
    }
  }

  record GuavaListAsList(List<String> words) implements InCollection {
    @Override
    public Object apply(String word) {
      return new GuavaListAsList(ImmutableList.copyOf(plus(words, word)));
    }
  }

  record GuavaList(ImmutableList<String> words) implements InCollection {
    @Override
    public Object apply(String word) {
      return new GuavaList(ImmutableList.copyOf(plus(words, word)));
    }
  }

  static final class Box<T> {
    private T content;

    Box(T content) {
      this.content = content;
    }
  }

  record Generic(Box<List<String>> box) implements Mutable {
    @Override
    public void add(String word) {
      box.content = plus(box.content, word);
    }

    @Override
    public List<String> get() {
      return box.content;
    }
  }

  @JsonSubTypes({
    @JsonSubTypes.Type(End.class),
    @JsonSubTypes.Type(value = Link.class, name = "next")
  })
  interface Chain {}

  static final class End implements Chain {}

  record Link(Chain before, String word) implements Chain {}

  record ListedSubtypes(Chain last) implements Words {
    @Override
    public Object apply(String word) {
      return new ListedSubtypes(new Link(last, word));
    }

    @Override
    public List<String> get() {
      return last instanceof Link link
          ? plus(new ListedSubtypes(link.before()).get(), link.word())
          : List.of();
    }
  }

  static class Bean implements InCollection {
    private List<String> words = new ArrayList<>();

    public List<String> getWords() {
      return words;
    }

    public void setWords(List<String> words) {
      this.words = words;
    }

    @Override
    public List<String> words() {
      return words;
    }
  }

  static final class Shouting extends Bean {
    @Override
    public void add(String word) {
      super.add(word + "!");
    }
  }

  record UndeclaredSubclass(Bean bean) implements Mutable {
    @Override
    public void add(String word) {
      bean.add(word);
    }

    @Override
    public List<String> get() {
      return bean.get().stream().map(it -> it.substring(0, it.length() - 1)).toList();
    }
  }

  static final class PublicField implements InCollection {
    public final Deque<String> words = new ArrayDeque<>();

    @Override
    public Deque<String> words() {
      return words;
    }
  }

  static class PrivateField implements InCollection {
    private final Set<String> words = new LinkedHashSet<>();

    @Override
    public Set<String> words() {
      return words;
    }
  }

  static final class InheritedField extends PrivateField {
    public String id = "id";
  }

  static final class ImmutableWithPrivateField implements InText {
    public final String id = String.valueOf(1);
    private final String text;

    ImmutableWithPrivateField() {
      this("");
    }

    private ImmutableWithPrivateField(String text) {
      this.text = text;
    }

    @Override
    public String text() {
      return text;
    }

    @Override
    public Object with(String more) {
      return new ImmutableWithPrivateField(more);
    }
  }

  static final class CreatorWithoutGetter implements InText {
    private final String text;
    public final int count;

    @JsonCreator
    CreatorWithoutGetter(@JsonProperty("text") String text, @JsonProperty("count") int count) {
      this.text = text;
      this.count = count;
    }

    @Override
    public String text() {
      return text;
    }

    @Override
    public Object with(String more) {
      return new CreatorWithoutGetter(more, count + 1);
    }
  }

  static final class CreatorWithoutNames implements InText {
    public final String text;
    private final int count;

    @JsonCreator
    CreatorWithoutNames(String text, int count) {
      this.text = text;
      this.count = count;
    }

    @Override
    public String text() {
      return text;
    }

    @Override
    public Object with(String more) {
      return new CreatorWithoutNames(more, count + 1);
    }
  }

  static final class PlainConstructor implements InText {
    final String text;

    PlainConstructor(String text) {
      this.text = Objects.requireNonNull(text);
    }

    @Override
    public String text() {
      return text;
    }

    @Override
    public Object with(String more) {
      return new PlainConstructor(more);
    }
  }

  static final class StaticFactory implements InText {
    private final String text;

    private StaticFactory(String text) {
      this.text = text;
    }

    @JsonCreator
    static StaticFactory of(@JsonProperty("text") String text) {
      return new StaticFactory(text);
    }

    @Override
    public String text() {
      return text;
    }

    @Override
    public Object with(String more) {
      return of(more);
    }
  }

  static final class OwnForm implements InText {
    private final String text;

    @JsonCreator
    OwnForm(String text) {
      this.text = text;
    }

    @JsonValue
    @Override
    public String text() {
      return text;
    }

    @Override
    public Object with(String more) {
      return new OwnForm(more);
    }
  }

  static final class EqualsById extends Bean {
    public int id = 1;

    @Override
    public boolean equals(Object other) {
      return other instanceof EqualsById it && it.id == id;
    }

    @Override
    public int hashCode() {
      return id;
    }
  }

  static final class WithLoggerAndCache extends Bean {
    private final Logger log = LoggerFactory.getLogger(WithLoggerAndCache.class);
    private final Object lock = new Object();
    private List<String> cache;

    @Override
    public void add(String word) {
      log.trace("adding {}", word);
      super.add(word);
      cache = null;
    }

    @Override
    public List<String> get() {
      synchronized (lock) {
        cache = cache == null ? super.get() : cache;
        return cache;
      }
    }
  }

  static final class WithReadOnlyView implements Mutable {
    private final List<String> words = new ArrayList<>();
    private final List<String> view = Collections.unmodifiableList(words);

    public List<String> getWords() {
      return view;
    }

    public void setWords(List<String> all) {
      words.addAll(all);
    }

    @Override
    public void add(String word) {
      words.add(word);
    }

    @Override
    public List<String> get() {
      return view;
    }
  }

  static final class WithLambda extends Bean {
    @SuppressWarnings("UnnecessaryLambda")
    private final Consumer<String> adder = word -> words().add(word);

    @Override
    public void add(String word) {
      adder.accept(word);
    }
  }

  static final class JdkCells implements Mutable {
    public StringBuilder text = new StringBuilder();
    private final AtomicInteger length = new AtomicInteger();

    @Override
    public void add(String word) {
      text.insert(length.getAndAdd(word.length() + 1), word + "\n");
    }

    @Override
    public List<String> get() {
      return split(text.toString());
    }
  }

  static final class HashSetWithoutEquals implements Mutable {
    public HashSet<Box<String>> boxes = new HashSet<>();

    @Override
    public void add(String word) {
      boxes.add(new Box<>(word));
    }

    @Override
    public List<String> get() {
      return boxes.stream().map(box -> box.content).sorted().toList();
    }
  }

  static final class WithAlias implements Mutable {
    public Bean written = new Bean();
    public Bean read = written;

    @Override
    public void add(String word) {
      written.add(word);
    }

    @Override
    public List<String> get() {
      return read.get();
    }
  }

  record StringAsObject(Object value) implements InText {
    @Override
    public String text() {
      return (String) value;
    }

    @Override
    public Object with(String more) {
      return new StringAsObject(more);
    }
  }

  record RecordAsObject(Object value) implements Words {
    @Override
    public Object apply(String word) {
      return new RecordAsObject(((Words) value).apply(word));
    }

    @Override
    public List<String> get() {
      return value instanceof Words words ? words.get() : List.of();
    }
  }

  static final class PrivateMultimap implements InCollection {
    public String id = "id";
    private final ListMultimap<String, String> lists = ArrayListMultimap.create();

    @Override
    public List<String> words() {
      return lists.get("only");
    }
  }

  static final class TreeSetAsSet implements InCollection {
    public Set<String> words = new TreeSet<>();

    @Override
    public Set<String> words() {
      return words;
    }
  }

  static final class GettersOnly implements InCollection {
    private final List<String> words = new ArrayList<>();
    private LocalDate day = LocalDate.EPOCH;

    public List<String> getWords() {
      return Collections.unmodifiableList(words);
    }

    public LocalDate getDay() {
      return day;
    }

    @Override
    public List<String> words() {
      return words;
    }
  }

  static final class TransientView implements InCollection {
    private final List<String> words = new ArrayList<>();
    private final transient List<String> view = Collections.unmodifiableList(words);

    @Override
    public List<String> words() {
      return words;
    }

    @Override
    public List<String> get() {
      return view;
    }
  }

  static final class AccessOrder implements Mutable {
    public Map<String, Integer> uses = new LinkedHashMap<>(16, 0.75f, true);

    @Override
    public void add(String word) {
      uses.put(word, 1);
    }

    @Override
    public List<String> get() {
      return List.copyOf(uses.keySet());
    }
  }

  static final class PrivateJson implements Mutable {
    private final JsonTree tree = new JsonTree(JsonNodeFactory.instance.arrayNode());

    @Override
    public void add(String word) {
      tree.add(word);
    }

    @Override
    public List<String> get() {
      return tree.get();
    }
  }

  static final class PrivateOwnForm implements Mutable {
    private OwnForm form = new OwnForm("");

    @Override
    public void add(String word) {
      form = (OwnForm) form.apply(word);
    }

    @Override
    public List<String> get() {
      return form.get();
    }
  }

  static final class PrivateCrdt implements Mutable {
    public String id = "id";
    private GSet<String> set = GSet.empty();

    @Override
    public void add(String word) {
      set = set.merge(set.add(word));
    }

    @Override
    public List<String> get() {
      return set.elements().stream().sorted().toList();
    }
  }
}
