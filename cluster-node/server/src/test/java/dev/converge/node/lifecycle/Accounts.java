package dev.converge.node.lifecycle;

import com.nimbusds.jose.JOSEException;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.jwt.Issuer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The callers of a {@link ClockedCluster}: an operator, and the users of an identity provider. */
final class Accounts implements AutoCloseable {
  static final String OPERATOR = "token-of-ops";

  /** An operator whose scopes are jobs and tasks. */
  static final String PLANNER = "token-of-planner";

  private final Path tokensFile;
  private final Path operatorFile;
  private final Issuer issuer;
  private final Map<String, String> tokens = new HashMap<>();

  Accounts(Path folder) throws IOException, JOSEException {
    Principal operator = new Principal("ops", Role.OPERATE, Scopes.ALL, Optional.empty());
    Scopes plans = new Scopes(List.of(), List.of("job", "task"));
    Principal planner = new Principal("planner", Role.OPERATE, plans, Optional.empty());
    this.tokensFile =
        Files.write(
            folder.resolve("tokens"),
            List.of(Token.of(operator, OPERATOR).line(), Token.of(planner, PLANNER).line()));
    this.operatorFile = Files.writeString(folder.resolve("operator"), OPERATOR);
    this.issuer = new Issuer();
  }

  AccessConfig config() {
    return new AccessConfig(
        Optional.of(tokensFile),
        Optional.of(issuer.config()),
        AccessConfig.WithoutToken.NONE,
        AccessConfig.AuditLevel.NONE);
  }

  /** Returns a file with the operator's token, for the command line. */
  Path operatorFile() {
    return operatorFile;
  }

  /** Returns a user's token, which outlasts the test. */
  String token(String user) {
    return tokens.computeIfAbsent(user, this::sign);
  }

  private String sign(String user) {
    Date end = Date.from(Instant.now().plus(Duration.ofDays(1)));
    try {
      return issuer.sign(issuer.claims().subject(user).expirationTime(end).build());
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    issuer.close();
  }
}
