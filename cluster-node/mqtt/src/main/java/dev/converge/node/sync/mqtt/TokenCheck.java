package dev.converge.node.sync.mqtt;

import dev.converge.node.security.access.Principal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The rule for who may sync over MQTT. Even a broker on this machine may have clients anywhere, so
 * devices without a token need the operator's consent.
 */
record TokenCheck(
    Function<Optional<String>, CompletionStage<Principal>> authenticate, boolean anonymous) {
  private static final String TOKEN_NEEDED =
      "MQTT devices require a valid token (create one with POST /v1/devices), unless"
          + " converge.edge.mqtt.anonymous is on";

  /** Finds the holder of a token, which may be empty. Fails with a reason for the device. */
  CompletionStage<Principal> admit(String token) {
    if (token.isEmpty() && !anonymous) {
      return CompletableFuture.failedFuture(new SecurityException(TOKEN_NEEDED));
    }
    return authenticate
        .apply(Optional.of(token).filter(text -> !text.isEmpty()))
        .thenApply(this::checked);
  }

  private Principal checked(Principal who) {
    if (who.isAnybody() && !anonymous) {
      throw new SecurityException(TOKEN_NEEDED);
    }
    return who;
  }
}
