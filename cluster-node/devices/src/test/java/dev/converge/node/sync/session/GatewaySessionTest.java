package dev.converge.node.sync.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.node.sync.session.GatewaySession.Work;
import dev.converge.pekko.SessionToken;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class GatewaySessionTest {
  private static final ReplicaId A = new ReplicaId("a", 1);

  private static Frame.Hello hello(int lowest, int highest) {
    return new Frame.Hello(
        lowest,
        highest,
        "phone",
        "r",
        "test",
        Map.of(),
        List.of(),
        new TreeSet<>(List.of("note")),
        0,
        0,
        0,
        0);
  }

  private static SessionToken upTo(long lsn) {
    return SessionToken.of(VersionVector.empty().with(A, lsn));
  }

  private static WriteName write(long number) {
    return new WriteName("r", number);
  }

  @Test
  void a_device_that_speaks_no_common_protocol_hears_who_is_to_be_upgraded() {
    assertThat(GatewaySession.refusal(hello(1, 4))).isNull();
    Frame.Problem old = Objects.requireNonNull(GatewaySession.refusal(hello(0, 0)));
    assertThat(old.code()).isEqualTo("upgrade-required");
    assertThat(old.lowest()).isEqualTo(1);
    assertThat(old.detail()).contains("application is too old");
    Frame.Problem young = Objects.requireNonNull(GatewaySession.refusal(hello(2, 3)));
    assertThat(young.detail()).contains("servers are older");
  }

  @Test
  void each_frame_leads_to_its_work_and_those_of_gateways_to_a_problem() {
    GatewaySession session = new GatewaySession(hello(1, 1));
    Frame.Write write = new Frame.Write(1, 5, List.of());
    Frame.Got got = new Frame.Got(1, null, List.of(), 0);
    Frame.Read read = new Frame.Read(1, "note", "x", true, null);
    assertThat(session.take(write)).isEqualTo(new Work.Run(write));
    assertThat(session.take(got)).isEqualTo(new Work.Send(got));
    assertThat(session.take(read)).isEqualTo(new Work.ReadEntity(read));
    assertThat(problem(session.take(new Frame.Unknown("later")))).isEqualTo("unknown-frame");
    assertThat(problem(session.take(new Frame.Verdicts(1, List.of(), List.of()))))
        .isEqualTo("bad-frame");
    assertThat(session.hasCode("note")).isTrue();
    assertThat(session.hasCode("cart")).isFalse();
  }

  private static String problem(Work work) {
    return ((Frame.Problem) ((Work.Respond) work).frame()).code();
  }

  @Test
  void a_device_is_told_once_of_each_write_that_a_majority_has() {
    GatewaySession session = new GatewaySession(hello(1, 1));
    session.decided(
        List.of(
            Verdict.applied(write(2), upTo(7).text()),
            Verdict.none(write(3)),
            Verdict.refused(write(4), "command", "no"),
            Verdict.conflict(write(1), upTo(5).text(), "c", "a person decides"),
            Verdict.applied(write(5), upTo(9).text())));
    assertThat(session.unsafe().keySet()).containsExactly(write(1), write(2), write(5));
    assertThat(session.hasNewlySafe()).isFalse();
    session.safe(upTo(7));
    assertThat(session.takeNewlySafe()).containsExactly(write(1), write(2));
    assertThat(session.takeNewlySafe()).isEmpty();
    assertThat(session.unsafe().keySet()).containsExactly(write(5));
  }
}
