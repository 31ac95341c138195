package dev.converge.node.security.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.JwtConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.PrincipalJson;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ClaimsTest {
  private static Principal caller(String settings, Map<String, ?> claims) throws Exception {
    JwtConfig config =
        new JwtConfig(URI.create("https://id.example"), "a", Optional.empty(), "r", "k", "t");
    String all = "converge.access.note.readers = x\nconverge.security { " + settings + " }";
    Map<String, Object> token = new HashMap<>(claims);
    token.putAll(Map.of("sub", "ann", "r", "write"));
    NodeConfig node = NodeConfig.builder("a").build().withSettings(ConfigFactory.parseString(all));
    return new Claims(config, JwtRules.of(node)).principal(token, Instant.EPOCH);
  }

  private static Set<String> groups(String settings, Map<String, ?> claims) throws Exception {
    return caller(settings, claims).user().orElseThrow().groups();
  }

  private static Set<String> groupsOf(Object address, Object isVerified) throws Exception {
    return groups("jwt.email = email", Map.of("email", address, "email_verified", isVerified));
  }

  @Test
  void onlyAVerifiedAddressGivesAGroup() throws Exception {
    for (Object yes : List.of(true, "true", "True", 1L, "1")) {
      assertThat(groupsOf("IDA@Müller.example", yes))
          .containsOnly("user:ann", "email:ida@müller.example");
    }
    for (Object no : List.of(false, "false", "", 0L, "yes", List.of(true))) {
      assertThat(groupsOf("ida@example.com", no)).containsOnly("user:ann");
    }
    for (Object invalid : List.of("", "ida", 7L, List.of("a@b.c"), "\u212Aim@example.com")) {
      assertThat(groupsOf(invalid, true)).containsOnly("user:ann");
    }
    Map<String, ?> entra = Map.of("mail", "a@b.c", "xms_edov", true);
    assertThat(groups("jwt { email = mail, email-verified = xms_edov }", entra))
        .contains("email:a@b.c");
  }

  @Test
  void theRecipeForEntraIdGivesTheGroupOfAnAddress() throws Exception {
    String page = Files.readString(Path.of("../../docs/identity-providers.md"));
    String block = page.split("\n## Entra ID\n", -1)[1].split("```(hocon)?", -1)[1];
    String recipe =
        block
            .lines()
            .filter(it -> it.contains("email"))
            .collect(Collectors.joining("\n", "jwt {", "}"));
    assertThat(groups(recipe, Map.of("email", "a@b.c", "xms_edov", true))).contains("email:a@b.c");
    assertThat(groups(recipe, Map.of("email", "a@b.c"))).containsOnly("user:ann");
  }

  @Test
  void aNameIsReservedOnlyWhileItsFeatureIsOn() throws Exception {
    Map<String, ?> token = Map.of("g", List.of("public", "email:a@b.c"));
    assertThat(groups("jwt.groups = g", token)).containsOnly("user:ann", "public", "email:a@b.c");
    assertThat(groups("jwt { groups = g, email = e }", token)).containsOnly("user:ann", "public");
    assertThat(groups("jwt.groups = g, public-links.types = [note]", token))
        .containsOnly("user:ann", "email:a@b.c");
  }

  @Test
  void rulesGetOnlyTheListedClaimsAndAnotherWorkerGetsEqualOnes() throws Exception {
    Map<String, Object> token =
        new HashMap<>(
            Map.of(
                "org",
                Map.of("seats", 5L),
                "iat",
                Date.from(Instant.ofEpochSecond(7)),
                "name",
                "Ann"));
    token.put("empty", List.of());
    token.put("none", null);
    Principal who = caller("jwt.claims = [org.seats, iat, empty, none, missing]", token);

    assertThat(who.user().orElseThrow().claims())
        .isEqualTo(Map.of("org.seats", 5, "iat", 7, "empty", List.of()));
    assertThat(PrincipalJson.read(PrincipalJson.write(who))).isEqualTo(who);
  }
}
