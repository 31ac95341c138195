package dev.converge.node.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.derived.Renewal;
import dev.converge.node.index.IndexQuery.Match;
import dev.converge.node.index.internal.EntityEntries;
import dev.converge.node.index.internal.IndexDefinition;
import dev.converge.node.index.internal.IndexFile;
import dev.converge.node.index.internal.IndexReads;
import dev.converge.node.index.internal.IndexedType;
import dev.converge.node.index.internal.KeyRange.Position;
import dev.converge.node.index.internal.TextQuery;
import dev.converge.node.index.internal.TextRank;
import dev.converge.node.index.internal.TextReads;
import dev.converge.node.index.internal.Words;
import dev.converge.node.json.Json;
import dev.converge.replica.entity.StateReader.Reading;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.partition.PartitionLayout;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A text index in a real file, without a node. */
class TextIndexTest {
  private static final IndexDefinition WORDS = IndexFileTest.index("words", "text(a)", "text(b)");
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final IndexedType TYPE = new IndexedType(List.of(WORDS));

  @TempDir Path folder;
  private final JournalGroup group = new JournalGroup(PartitionLayout.SINGLE);
  private IndexFile file;

  @BeforeEach
  void open() throws SQLException {
    open(WORDS);
  }

  private void open(IndexDefinition index) throws SQLException {
    file =
        new IndexFile(
            folder,
            new Renewal(IndexFileTest.SELF, List.of(), key -> true),
            VersionVector::empty,
            List.of(index),
            group);
  }

  @AfterEach
  void close() {
    file.close();
    group.close();
  }

  private static EntityEntries entity(String id, Object a, Object b) {
    JsonNode state = Json.tree(Map.of("a", a, "b", b));
    return TYPE.entries(id, () -> new Reading<>(state, true, 0));
  }

  private void put(String id, Object a, Object b) throws SQLException {
    file.write(TYPE, List.of(entity(id, a, b)));
  }

  private TextReads reads(String text, Match match) {
    int number = file.stored(WORDS).number();
    return new TextReads(number, 2, TextQuery.of(text, match), IndexReads.ALL_IDS, () -> {});
  }

  private List<String> find(String text, Match match, int limit) throws SQLException {
    List<String> ids = new ArrayList<>();
    List<Position> page = file.read(it -> reads(text, match).scan(it, null, limit));
    while (!page.isEmpty()) {
      page.forEach(entry -> ids.add(entry.id()));
      Position last = Position.parse(page.get(page.size() - 1).cursor());
      page = file.read(it -> reads(text, match).scan(it, last, limit));
    }
    return ids;
  }

  private List<String> find(String text, Match match) throws SQLException {
    return find(text, match, 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ar-EG", "tr-TR"})
  void anIndexIsCreatedAndSearchedInAnyLocale(String tag) throws SQLException, IOException {
    file.close();
    // What the former code left in ar-EG: a file with another index, to which it could not add
    // this.
    try (InputStream former =
        new GZIPInputStream(getClass().getResourceAsStream("indexes-ar-EG.db.gz"))) {
      Files.write(folder.resolve("indexes.db"), former.readAllBytes());
    }
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.forLanguageTag(tag));
    try {
      open();
      put("1", "TITLE 42", "");
      assertThat(find("title 42", Match.WORDS)).containsExactly("1");
    } finally {
      Locale.setDefault(before);
    }
  }

  private List<String> values(String sql) throws SQLException {
    return file.read(connection -> {
      List<String> values = new ArrayList<>();
      try (Statement statement = connection.createStatement();
          ResultSet rows = statement.executeQuery(sql)) {
        while (rows.next()) {
          values.add(rows.getString(1));
        }
      }
      return values;
    });
  }

  @ParameterizedTest
  @CsvSource({
    "Crème BRÛLÉE, creme brulee",
    "Straße, STRASSE",
    "İstanbul, istanbul",
    "Łódź Søren, lodz soren",
    "ΟΔΌΣ, οδος",
    "Ёлка, елка",
    "ﬁne ＡＢＣ, fine abc",
    "ada@example.com, ADA example",
    "我喜欢绿茶。, 绿茶",
    "हिन्दी भाषा, हिन्दी",
    "한국어 사전, 사전"
  })
  void caseAndAccentsAreIgnored(String stored, String typed) throws SQLException {
    put("x", stored, "");
    put("other", "हिन दी 茶绿", "");
    assertThat(find(typed, Match.PHRASE)).containsExactly("x");
  }

  @Test
  void nothingThatAUserTypesIsSyntax() throws SQLException {
    put("x", "tea", "milk");
    put("y", "tea or not", "near milk");
    assertThat(find("tea OR milk", Match.WORDS)).containsExactly("y");
    assertThat(find("tea NOT milk", Match.WORDS)).containsExactly("y");
    assertThat(find("\"tea* ^(-milk:\0'", Match.WORDS)).containsExactly("x", "y");
    for (Match match : Match.values()) {
      for (String text : List.of("", " ", "*", "\"", Words.GAP, "\ud800", "0tea", "words:tea")) {
        assertThat(find(text, match)).as(text).isEmpty();
        assertThat(file.read(reads(text, match)::count)).as(text).isZero();
      }
    }
    assertThatThrownBy(() -> find("a ".repeat(33), Match.WORDS)).hasMessageContaining("32 words");
  }

  @Test
  void earlierColumnsAndShorterValuesComeFirst() throws SQLException {
    put("body", "Kettle", "for tea");
    put("long", "A pot for green tea", "");
    put("described", "Tea", "from the hills of Assam");
    put("exact", "Tea", "");
    put("longer word", "Teapot stand", List.of("green", "tea", 2027));
    assertThat(find("tea", Match.WORDS))
        .containsExactly("exact", "described", "long", "body", "longer word");
    assertThat(find("te", Match.PREFIX))
        .containsExactly("exact", "described", "longer word", "long", "body");
    assertThat(find("t", Match.PREFIX)).isEmpty();
    assertThat(find("green tea", Match.PHRASE)).containsExactly("long");
    assertThat(find("2027 stand", Match.WORDS)).containsExactly("longer word");
  }

  @Test
  void entitiesOfEqualRankArePagedByIdWhateverTheirOrderOfArrival() throws SQLException {
    Map<Long, String> byRank = new HashMap<>();
    List<String> tie = List.of();
    for (int n = 0; tie.isEmpty(); n++) {
      String earlier = byRank.put(TextRank.of("n" + n, "0tea"), "n" + n);
      tie = earlier == null ? tie : Stream.of(earlier, "n" + n).sorted().toList();
    }
    put(tie.get(1), "tea", "");
    put(tie.get(0), "tea", "");
    assertThat(find("tea", Match.WORDS)).isEqualTo(tie);
  }

  @Test
  void theIndexAndTheCheckOfSingleEntitiesAgreeAfterChanges() throws SQLException {
    long seed = Long.getLong("converge.seed", 1);
    Random random = new Random(seed);
    List<String> ids = IntStream.range(0, 300).mapToObj(n -> "n" + n).toList();
    for (int round = 0; round < 20; round++) {
      file.write(
          TYPE,
          ids.stream()
              .filter(id -> random.nextInt(3) == 0)
              .map(id -> entity(id, text(random, 3), List.of(text(random, 9), text(random, 2))))
              .toList());
      for (Match match : Match.values()) {
        String text = text(random, 3);
        List<Position> checked = file.read(it -> reads(text, match).among(it, ids));
        assertThat(find(text, match, 17))
            .as("seed %d: %s %s", seed, match, text)
            .isEqualTo(checked.stream().sorted(Position.ORDER).map(Position::id).toList());
        assertThat(file.read(reads(text, match)::count)).isEqualTo(checked.size());
      }
    }
  }

  @Test
  void aLongPrefixFindsAllMatchesHoweverManyWordsShareItsFirstLetters() throws SQLException {
    List<String> ids = IntStream.range(0, 400).mapToObj(n -> "n" + n).toList();
    List<EntityEntries> entities = new ArrayList<>();
    for (int n = 0; n < ids.size(); n++) {
      String title = n % 40 == 0 ? "teaspoon" : n % 4 == 0 ? "teacup" : "teapot";
      entities.add(entity(ids.get(n), title, n % 15 == 0 ? "teaspoon" : "teapot"));
    }
    file.write(TYPE, entities);
    for (String text : List.of("teas", "teac", "teapo", "teas teap", "teaspoons")) {
      List<Position> checked = file.read(it -> reads(text, Match.PREFIX).among(it, ids));
      assertThat(find(text, Match.PREFIX, 3))
          .as(text)
          .isEqualTo(checked.stream().sorted(Position.ORDER).map(Position::id).toList());
    }
    assertThat(find("teas", Match.PREFIX)).hasSize(33);
  }

  private static String text(Random random, int most) {
    List<String> words =
        List.of(
            "a", "ab", "abc", "abcd", "abcde", "b", "жж", "жжж", "жжжж", "10", "a-b", "ab-cd", "上海",
            "海");
    return random
        .ints(random.nextInt(most + 1), 0, words.size())
        .mapToObj(words::get)
        .collect(Collectors.joining(" "));
  }

  @Test
  void anEntityWithTooManyWordsIsReportedAndHidesNoOther() throws SQLException {
    put("large", "tea", "");
    file.write(
        TYPE,
        List.of(entity("large", "tea", "a ".repeat(Words.MAX_WORDS)), entity("small", "tea", "")));
    assertThat(find("tea", Match.WORDS)).containsExactly("small");
    assertThat(file.stored(WORDS).unreadable()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {60, 400})
  void erasedWordsLeaveTheFileWhateverItsSegmentsAndAcrossARestart(int count) throws Exception {
    long seed = Long.getLong("converge.seed", 1);
    Random random = new Random(seed);
    List<String> kept = new ArrayList<>();
    // Each merge of all segments adds a level, up to a maximum that only the long form reaches.
    int rounds = Boolean.getBoolean("tests.full") && count < 100 ? 100 : 5;
    for (int round = 0; round < rounds; round++) {
      List<EntityEntries> written = new ArrayList<>();
      List<EntityEntries> erased = new ArrayList<>();
      for (int n = random.nextInt(count); n < count; n++) {
        String id = round + "-" + n;
        boolean isErased = n == count - 1 || random.nextInt(3) < round % 5;
        written.add(entity(id, "tea", distinctWords(random, isErased ? "secret" : "public")));
        if (isErased) {
          erased.add(TYPE.none(id, true));
        } else {
          kept.add(id);
        }
      }
      file.write(TYPE, written);
      put(erased.get(0).id(), "tea", distinctWords(random, "secret"));
      assertThat(pagesWith("secret")).isNotEmpty();

      file.write(TYPE, erased);
      if (round == 2) {
        file.close();
        open();
      }
      while (file.removeErasedWords()) {
        if (round % 2 == 1) {
          kept.add("during-" + kept.size());
          put(kept.get(kept.size() - 1), "tea", "");
        }
      }
      assertThat(pagesWith("secret").size()).as("seed %d, round %d", seed, round).isZero();
      assertThat(find("tea", Match.WORDS, 1_000)).containsExactlyInAnyOrderElementsOf(kept);
    }
    // An index that has shrunk keeps its levels, but has all its segments on the lowest.
    file.write(TYPE, kept.stream().map(id -> TYPE.none(id, true)).toList());
    await().pollInterval(Duration.ofMillis(1)).atMost(LIMIT).until(() -> !file.removeErasedWords());
    put("last", "secret", "");
    file.write(TYPE, List.of(TYPE.none("last", true)));
    await().pollInterval(Duration.ofMillis(1)).atMost(LIMIT).until(() -> !file.removeErasedWords());
    assertThat(pagesWith("secret")).isEmpty();
    await().atMost(LIMIT).until(() -> !filesContain("secret"));
    assertThat(filesContain("text_1")).isTrue();
  }

  /** FTS5 omits the beginning that a word shares with the previous one, so the mark is its end. */
  private static String distinctWords(Random random, String mark) {
    return random
        .longs(50, 0, Long.MAX_VALUE)
        .mapToObj(n -> Long.toString(n, 36) + mark)
        .collect(Collectors.joining(" "));
  }

  private List<String> pagesWith(String word) throws SQLException {
    return values("SELECT id FROM text_1_data WHERE instr(block, CAST('" + word + "' AS BLOB))");
  }

  private boolean filesContain(String text) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      for (Path each : files.toList()) {
        if (each.toString().contains("indexes.db")
            && Files.readString(each, ISO_8859_1).contains(text)) {
          return true;
        }
      }
    }
    return false;
  }

  @Test
  void aFileHasFormatVersionTwoOnlyWhileItHasATextIndex() throws SQLException {
    put("x", "Green Tea", List.of("hot", "cup"));
    assertThat(values("SELECT format FROM progress")).containsExactly("2");
    assertThat(values("SELECT printf('%s %x %s', id, place, words) FROM words_1"))
        .containsExactly("x 1042d71160000 0green 0tea ¶ 1hot ¶ 1cup");
    assertThat(file.read(it -> reads("cup", Match.WORDS).scan(it, null, 1)).get(0).cursor())
        .isEqualTo("AQAKCQEAAAABBC1xFng");

    file.close();
    open(IndexFileTest.index("plain", "a"));
    assertThat(values("SELECT format FROM progress")).containsExactly("1");
    assertThat(values("SELECT name FROM sqlite_master WHERE name GLOB '[tw]*_1*'")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "Intel® Core™ i7, intel core i7",
        "Заказ №123, 123",
        "エラー404, 404",
        "5㎏袋, kg",
        "ｴﾗｰ, エラー",
        "มหาวิทยาลัยเทคโนโลยีพระจอมเกล้าธนบุรี, มหาวิทยาลัยเทคโนโลยีพระจอมเกล้าธนบุรี",
        "كتاب, کتاب",
        "علي, علی",
        "١٢٣, 123",
        "१२३, ۱۲۳",
        "мʼясо, м'ясо",
        "O’Brien, obrien",
        "O'Brien, brien",
        "OBrien, o'brien",
        "AB-1234, AB1234",
        "AB1234, ab-1234",
        "AB-1234 kit, ab 1234 kit",
        "Hawaiʻi, hawaii",
        "Þór, thor"
      })
  void ordinarySpellingsMatchInEveryMode(String stored, String typed) throws SQLException {
    put("x", stored, "");
    put("other", "ab 12 o core", "");
    for (Match match : Match.values()) {
      assertThat(find(typed, match)).as("%s", match).containsExactly("x");
      assertThat(
              file.<List<Position>>read(it -> reads(typed, match).among(it, List.of("x", "other"))))
          .hasSize(1);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "Rohr 1½ Zoll, 11, 1 1/2",
    "Rohr 1½ Zoll, 11, 1½",
    "2¾ cups, 23, 2",
    "½10, 210, 10",
    "10² m², 102, 10 2 m2",
    "①②, 12, 2"
  })
  void aFractionOrSuperscriptIsNotPartOfTheNumberBesideIt(
      String stored, String joined, String apart) throws SQLException {
    put("x", stored, "");
    for (Match match : Match.values()) {
      assertThat(find(joined, match)).as("%s", match).isEmpty();
      assertThat(find(apart, match)).as("%s", match).containsExactly("x");
    }
  }

  @Test
  void eachTypedRunOfCharactersIsOnePhrase() throws SQLException {
    put("sea", "海上运输", "ステーキ");
    put("city", "我在上海工作", "スキー場 北京的大学很多");
    for (String typed : List.of("上海", "スキー", "北京 大学")) {
      assertThat(find(typed, Match.WORDS)).containsExactly("city");
      assertThat(find(typed, Match.PREFIX)).containsExactly("city");
    }
  }

  @Test
  void resultsStayWhileTheUserTypes() throws SQLException {
    put("x", "Crème Brûlée O'Brien", new BigDecimal("1200.0"));
    put("y", "Crème fraîche", "");
    String typed = "creme brulee o'brien 1200";
    for (int length = 7; length <= typed.length(); length++) {
      assertThat(find(typed.substring(0, length), Match.PREFIX))
          .as("%d", length)
          .containsExactly("x");
    }
  }

  @Test
  void aLowerCaseColumnIgnoresTheDotOfACapitalI() {
    assertThat(Stream.of("İZMİR", "İzmir", "ızmır").map(Words::lowerCase)).containsOnly("izmir");
  }

  @Test
  void aCursorFitsOnlyItsSearchAlsoAtAnotherWorker() throws SQLException {
    put("x", "上海 AB1234", "");
    put("y", "上海 AB-1234", "");
    IndexQuery query = IndexQuery.by("words").search("上海 ab-1234", Match.WORDS);
    TextReads reads = reads("上海 ab-1234", Match.WORDS);
    Position first = file.read(it -> reads.scan(it, null, 1)).get(0);
    IndexQuery next = query.cursor(query.cursorAfter(first));
    IndexQuery sent =
        IndexQuery.read(
                new BinaryReader(
                    next.writeTo(new BinaryWriter()).toByteArray(), DecodingLimits.DEFAULT))
            .checkedFor(WORDS.paths());

    assertThat(sent.text()).isEqualTo(query.text());
    assertThat(sent.idPrefixes()).containsExactly("");
    assertThat(file.<List<Position>>read(it -> reads.scan(it, sent.after(), 9)))
        .extracting(Position::id)
        .containsExactly("y");
    assertThatThrownBy(() -> next.search("ab", Match.WORDS).checkedFor(WORDS.paths()))
        .hasMessageContaining("another search");
    assertThat(query.cursor(first.cursor()).checkedFor(WORDS.paths()).after().id())
        .as("a released cursor")
        .isEqualTo("x");
  }
}
