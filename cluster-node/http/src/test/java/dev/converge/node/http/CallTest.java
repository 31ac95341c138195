package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.replica.memory.MemoryBudget;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CallTest {
  /** Else a client that sends its context in two lines would lose the second half of it. */
  @Test
  void aHeaderOfSeveralLinesIsOneList() {
    Call call =
        new Call(
            HttpRequest.of("GET", "/")
                .addHeaders(
                    List.of(
                        new HttpHeader("Prefer", "respond-async"),
                        new HttpHeader("Other", "x"),
                        new HttpHeader("prefer", "return=minimal"))),
            Map.of(),
            Map.of(),
            new byte[0],
            Principal.anybody(Role.READ),
            CallerLimits.of(MemoryBudget.ofHeap(), Runnable::run).share(""),
            Set.of());
    assertThat(call.header("Prefer")).hasValue("respond-async, return=minimal");
    assertThat(call.wantsMinimal()).isTrue();
    assertThat(call.header("Accept")).isEmpty();
  }
}
