package dev.converge.node.http.entity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Requests;
import dev.converge.node.http.Requests.Answer;
import dev.converge.node.http.Router;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.index.IndexBuildingException;
import dev.converge.node.index.IndexPage;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.PartitionUnavailableException;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Lists with states and index queries, over a fake host whose ids are a and b. */
class ListRoutesTest {
  private static final String INDEXES = "/v1/types/counter/indexes";

  private final FakeEntities entities = new FakeEntities();
  private final FakeLists lists = new FakeLists();
  private final Router router = new Router();
  private final Requests requests = new Requests(router);

  @BeforeEach
  void routes() {
    HostedTypes types = new HostedTypes(List.of(new CounterType()));
    new ListRoutes(entities, lists, types, RuleCheck.NONE, Runnable::run).addTo(router);
  }

  @AfterEach
  void close() {
    requests.close();
  }

  private Answer get(String query, String... headers) throws Exception {
    return requests.call("GET", "/v1/entities/counter?" + query, "", headers);
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  @Test
  void aPageOfOmittedEntitiesIsEmptyButHasACursor() throws Exception {
    lists.states = id -> Optional.empty();
    assertThat(get("states=true&limit=1").text())
        .startsWith(json("{'ids':[],'entities':[],'next':'"));
  }

  @Test
  void anEntityThatCannotBeReadIsReportedInThePage() throws Exception {
    lists.states =
        id -> {
          if (id.equals("b")) {
            throw new EntityDamagedException("row 3 is corrupt");
          }
          return Optional.of(BigInteger.TEN);
        };
    Answer page = get("states=true&numbers=text");
    assertThat(page.body().path("entities"))
        .hasToString(json("[{'id':'a','state':{'value':'10'}}]"));
    assertThat(page.body().at("/problems/0/id").asText()).isEqualTo("b");
    assertThat(page.body().at("/problems/0/problem/type").asText()).isEqualTo("/problems/damaged");
    assertThat(page.body().path("next").isNull()).isTrue();
  }

  @Test
  void aClosedPartitionFailsTheWholePage() throws Exception {
    lists.states =
        id -> {
          throw new PartitionUnavailableException(1, "it is restarting");
        };
    assertThat(get("states=true").status()).isEqualTo(503);

    lists.isReady = false;
    lists.failure = new PartitionUnavailableException(1, "it is restarting");
    assertThat(get("index=i").text()).contains("/problems/unavailable", "it is restarting");
  }

  @Test
  void matchesAndCountsReportUnreadableEntities() throws Exception {
    lists.page =
        new IndexPage(
            List.of(new IndexPage.Hit("b", Json.object().put("value", 1))), Optional.of("c"), 2);
    assertThat(get("index=i").text()).isEqualTo(json("{'ids':['b'],'next':'c','unreadable':2}"));
    assertThat(get("index=i&states=true").body().path("entities"))
        .hasToString(json("[{'id':'b','state':{'value':1}}]"));
    assertThat(get("index=i&count=true").text())
        .isEqualTo(json("{'count':3,'ids':[],'next':null,'unreadable':1}"));
  }

  @Test
  void aCountWithoutAnIndexIsTheNumberOfIds() throws Exception {
    assertThat(get("count=true&prefix=p&limit=1").text())
        .isEqualTo(json("{'count':2,'ids':[],'next':null}"));
    assertThat(entities.asked).containsExactly("ids counter p  10000");
  }

  @Test
  void anInvalidQueryNamesItsParameterAndTheCause() throws Exception {
    String[][] cases = {
      {"equal=1", "equal", "requires the parameter 'index'"},
      {"count=1", "count", "must be true or false"},
      {"states=yes", "states", "must be true or false"},
      {"index=i&equal=c7", "equal", "put a string in double quotes"},
      {"index=i&equal=", "equal", "takes JSON strings"},
      {"index=i&from=[1]", "from", "takes JSON strings"},
      {"index=i&equal=[[1]]", "equal", "not an array"},
      {"where=1", "where", "requires the parameter 'index'"},
      {"index=i&where=a", "where", "write it like"},
      {"index=i&where=[1]", "where", "is not a JSON object"},
      {"index=i&where={\"a\":{}}", "where", "has no condition for 'a'"},
      {"index=i&where={\"c\":1}", "where", "has no column 'c', only [a, b]"},
      {"index=i&where={\"a\":{\"gt\":1}}", "where", "must be one of"},
      {"index=i&where={\"a\":{\">\":[1,2]}}", "where", "takes one value"},
      {"index=i&sort=c", "sort", "has no column 'c'"},
      {"index=i&sort=", "sort", "needs its path"},
      {"index=i&sort=b&after=AQABBXg", "after", "not that of this index"},
      {"index=i&equal=1],[2", "equal", "takes JSON strings"},
      {"index=i&equal=1,2,3", "equal", "has only the columns [a, b]"},
      {"index=i&equal=1,2&to=3", "to", "has no column to apply to"},
      {"index=i&from=1,2", "from", "must be one value"},
      {"index=i&from=1&above=1", "above", "cannot be combined with 'from'"},
      {"index=i&below=1e999999", "below", "limited to 1000 digits"},
      {"index=i&order=down", "order", "must be asc or desc"},
      {"index=i&after=!", "after", "not that of an index query"},
      {"index=i&limit=1001", "limit", "from 1 to 1000"},
      {"index=i&read=majority", "consistency", "local or session"},
    };
    for (String[] each : cases) {
      Answer answer = get(each[0]);
      assertThat(answer.status()).as(each[0]).isEqualTo(400);
      assertThat(answer.body().path("parameter").asText()).as(each[0]).isEqualTo(each[1]);
      assertThat(answer.detail()).contains(each[2]);
    }
    Answer unknown = get("index=j");
    assertThat(unknown.status()).isEqualTo(404);
    assertThat(unknown.detail()).contains("has no index 'j'", "available indexes: [i]");
  }

  @Test
  void anIndexThatIsBeingBuiltReportsItsProgressOnlyToCallersOfTheWholeType() throws Exception {
    lists.isReady = false;
    lists.failure = new IndexBuildingException("counter", "i", 42);
    Answer building = get("index=i");
    assertThat(building.status()).isEqualTo(503);
    assertThat(building.headers()).containsKey("Retry-After");
    assertThat(building.text())
        .contains("/problems/index-building", "read 42 entities", json("'scanned':42"));
    String index = "{'indexes':[{'name':'i','paths':['a','b'],'ready':false%s}]}";
    assertThat(requests.call("GET", INDEXES, "").text())
        .isEqualTo(json(index.replace("%s", ",'scanned':42,'lag':7,'unreadable':1")));

    Scopes narrow = new Scopes(List.of(), List.of("counter:eu/"));
    requests.who = new Principal("eu", Role.READ, narrow, Optional.empty());
    assertThat(get("index=i&count=true").text())
        .contains("/problems/index-building")
        .doesNotContain("42");
    assertThat(requests.call("GET", INDEXES, "").text()).isEqualTo(json(index.replace("%s", "")));
  }

  @Test
  void aQueryWaitsForTheSession() throws Exception {
    entities.failure =
        new EntityUnavailableException("the session's events have not arrived", null);
    String context = FakeEntities.TOKEN.text();
    assertThat(get("index=i", "Converge-Context", context).status()).isEqualTo(200);
    for (String query : List.of("index=i", "states=true")) {
      assertThat(get(query + "&read=session", "Converge-Context", context).detail())
          .contains("have not arrived");
    }
  }
}
