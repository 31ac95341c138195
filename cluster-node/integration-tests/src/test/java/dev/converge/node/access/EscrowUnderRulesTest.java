package dev.converge.node.access;

import static dev.converge.node.RuledNode.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.RuledNode;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The access rules of {@code docs/escrow.md}. */
@Tag("integration")
class EscrowUnderRulesTest {
  private static final String TEA = "/v1/entities/escrow/tea";

  @TempDir Path folder;

  private static String command(String name, int amount) {
    return "{'command':'" + name + "','amount':" + amount + "}";
  }

  private static String order(String id, int amount) {
    return "{'commands':[{'type':'job','id':'"
        + id
        + "','body':{'command':'patch','fields':{'team':'customers'}}},"
        + ("{'type':'escrow','id':'tea','body':" + command("take", amount) + "}]}");
  }

  @Test
  void customersBuyAFewUnitsAndOnlyStaffAddsStock() throws Exception {
    String page = Files.readString(Path.of("../../docs/escrow.md"));
    int start = page.indexOf("converge.access.escrow {");
    String rules =
        page.substring(start, page.indexOf("```", start))
            .replaceAll("'(staff|customers)'", "'team:$1'");
    try (RuledNode node = new RuledNode(folder, rules)) {
      String staff = node.member("sam", "staff", "write");
      String ada = node.member("ada", "customers", "write");
      assertThat(node.send(ada, "POST", TEA, command("add", 9)).statusCode()).isEqualTo(403);
      node.post(staff, TEA, command("add", 7), "Idempotency-Key", "delivery");

      node.post(ada, "/v1/batch", order("first", 4));
      node.post(ada, TEA, command("take", 1));
      node.post(staff, TEA, command("return", 3));
      for (String denied :
          new String[] {
            command("take", 5),
            command("return", 1),
            command("writeOff", 1),
            "{'command':'close'}",
            "{'command':'setHome'}",
            "{'command':'transfer','amount':1,'to':'jam'}"
          }) {
        assertThat(node.send(ada, "POST", TEA, denied).statusCode()).isEqualTo(403);
      }
      node.post(ada, TEA, command("take", 3));
      HttpResponse<String> soldOut = node.send(ada, "POST", "/v1/batch", order("second", 3));
      assertThat(soldOut.body()).contains("sold-out: 2 units are left");

      HttpResponse<String> stranger =
          node.send(node.writer("eve"), "POST", TEA, command("take", 3));
      assertThat(stranger.statusCode()).isEqualTo(403);
      assertThat(stranger.body()).doesNotContain("units");
      assertThat(
              node.send(staff, "POST", "/v1/shares/reclaim", "{'holder':'device:a'}").statusCode())
          .isEqualTo(403);
      assertThat(node.get(OPERATOR, TEA).at("/state/sold").asInt()).isEqualTo(5);

      node.post(staff, TEA, "{'command':'close'}");
      assertThat(node.send(ada, "POST", TEA, "{'command':'reopen'}").statusCode()).isEqualTo(403);
      assertThat(node.send(ada, "POST", TEA, command("take", 1)).body()).contains("is closed");
      node.post(staff, TEA, command("writeOff", 2));
    }
  }

  @Test
  void eachPartOfABatchWithALinearizableOneMeetsItsRules() throws Exception {
    String rules =
        """
        converge.documents.voucher.resolver = linearizable
        converge.access.voucher { readers = "['team:customers']", create = "doc.by == user.id" }
        converge.access.escrow { readers = "['team:customers']", update = "doc.sold - old.sold <= 4" }
        """;
    String voucher =
        ",{'type':'voucher','id':'v','ifNoneMatch':'*','body':{'command':'patch','fields':{'by':'%s'}}}]}";
    try (RuledNode node = new RuledNode(folder, rules)) {
      String ada = node.member("ada", "customers", "write");
      node.post(OPERATOR, TEA, command("add", 20));
      for (String denied :
          List.of(
              order("many", 5).replace("]}", voucher.formatted("ada")),
              order("foreign", 1)
                  .replace("customers", "others")
                  .replace("]}", voucher.formatted("ada")),
              order("stolen", 1).replace("]}", voucher.formatted("eve")))) {
        assertThat(node.send(ada, "POST", "/v1/batch", denied).statusCode()).isEqualTo(403);
      }

      JsonNode sold =
          node.post(ada, "/v1/batch", order("first", 4).replace("]}", voucher.formatted("ada")));

      assertThat(sold.at("/results/1/state/sold").asInt()).isEqualTo(4);
      assertThat(node.get(ada, "/v1/entities/job").toString())
          .contains("first")
          .doesNotContain("many", "stolen");
      assertThat(node.get(OPERATOR, "/v1/entities/job/first/history").toString()).contains("ada");
    }
  }
}
