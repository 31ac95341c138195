package dev.converge.node.timer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.testkit.ReplicatedEntityTestKit;
import dev.converge.node.schedule.Times;
import dev.converge.node.timer.ScheduleEntity.Change;
import dev.converge.node.timer.ScheduleEntity.Define;
import dev.converge.node.timer.ScheduleEntity.Finish;
import dev.converge.node.timer.ScheduleEntity.Page;
import dev.converge.node.timer.ScheduleEntity.Runs;
import dev.converge.node.timer.ScheduleEntity.Start;
import dev.converge.pekko.EntityTestKit;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduleEntityTest {
  private static final Times TWO = Times.daily(ZoneOffset.UTC, LocalTime.of(2, 0));
  private static final Times THREE = Times.daily(ZoneOffset.UTC, LocalTime.of(3, 0));

  private final ReplicatedEntityTestKit<Runs, Change, Change> kit =
      EntityTestKit.of(ScheduleEntity.TYPE, "a", "b");

  private static Instant at(int day, int hour) {
    return LocalDateTime.of(2027, 1, day, hour, 0).toInstant(ZoneOffset.UTC);
  }

  /** Writes what a node would, and returns it. */
  private Optional<Change> check(String node, Times times, Instant deployed, Instant now) {
    Optional<Change> due = kit.at(node).state().due(times, deployed, now, deployed.equals(now));
    due.ifPresent(kit.at(node)::run);
    return due;
  }

  private static Start start(Times times, Instant run, Instant previous) {
    return new Start(times.toString(), run, previous);
  }

  @Test
  void aNewScheduleDoesNotRunForThePastButMakesUpForTheLatestMissedRun() {
    assertThat(check("a", TWO, at(1, 12), at(1, 12)))
        .contains(new Define(TWO.toString(), at(1, 12)));
    assertThat(kit.at("a").state().next(TWO, at(1, 12), at(1, 13))).isEqualTo(at(2, 2));

    assertThat(kit.at("a").state().next(TWO, at(5, 12), at(5, 12))).isEqualTo(at(5, 2));
    assertThat(check("a", TWO, at(5, 12), at(5, 12))).contains(start(TWO, at(5, 2), at(1, 12)));
    assertThat(check("a", TWO, at(5, 12), at(5, 13))).isEmpty();
    assertThat(check("a", TWO, at(5, 12), at(6, 2))).contains(start(TWO, at(6, 2), at(5, 2)));
  }

  @Test
  void changedTimesApplyFromTheDeploymentAndNodesThatDifferSettle() {
    check("a", TWO, at(1, 0), at(1, 2));
    assertThat(check("a", THREE, at(1, 12), at(1, 12))).containsInstanceOf(Define.class);
    kit.deliverAll();
    assertThat(check("b", TWO, at(1, 0), at(1, 13))).isEmpty();
    assertThat(check("a", THREE, at(1, 12), at(2, 2))).isEmpty();
    assertThat(check("a", THREE, at(1, 12), at(2, 3))).contains(start(THREE, at(2, 3), at(1, 2)));
  }

  @Test
  void aNodeThatLacksTheEntityDoesNotCancelAMissedRun() {
    check("a", TWO, at(1, 12), at(1, 12));
    check("b", TWO, at(2, 12), at(2, 12));
    kit.deliverAll().assertConverged();
    assertThat(check("b", TWO, at(2, 12), at(2, 13))).contains(start(TWO, at(2, 2), at(1, 12)));
  }

  @Test
  void noTimeRunsTwiceEvenIfTheClockIsSetBackOrAStartArrivesLate() {
    check("a", TWO, at(1, 0), at(3, 2));
    assertThat(kit.at("a").state().hasStarted()).isTrue();
    assertThat(check("a", TWO, at(1, 0), at(2, 2))).isEmpty();
    assertThat(check("a", TWO, at(1, 0), at(3, 2))).isEmpty();

    check("b", TWO, at(1, 0), at(3, 2));
    assertThat(kit.deliverAll().at("a").state().hasStarted()).isFalse();
  }

  @Test
  void storedEventsAndStatesAreReadForEver() {
    Base64.Decoder bytes = Base64.getDecoder();
    List<Change> events =
        List.of(
            new Define("daily", at(1, 0)),
            new Start("daily", at(1, 2), at(1, 0)),
            new Page(at(1, 2), "loan", List.of("l1"), "cursor"),
            new Finish(at(1, 2)));
    Runs runs = new Runs("daily", at(1, 2), at(1, 2), null, true);
    assertThat(
            Stream.of(
                    "v2VAdHlwZWZkZWZpbmVldGltZXNlZGFpbHllc2luY2V0MjAyNy0wMS0wMVQwMDowMDowMFr/",
                    "v2VAdHlwZWVzdGFydGV0aW1lc2VkYWlseWNydW50MjAyNy0wMS0wMVQwMjowMDowMFpocHJldmlvdXN0MjAyNy0wMS0wMVQwMDowMDowMFr/",
                    "v2VAdHlwZWRwYWdlY3J1bnQyMDI3LTAxLTAxVDAyOjAwOjAwWmplbnRpdHlUeXBlZGxvYW5jaWRzgWJsMWRuZXh0ZmN1cnNvcv8=",
                    "v2VAdHlwZWZmaW5pc2hjcnVudDIwMjctMDEtMDFUMDI6MDA6MDBa/w==")
                .map(it -> ScheduleEntity.TYPE.events().decode(bytes.decode(it))))
        .containsExactlyElementsOf(events);
    assertThat(
            Objects.requireNonNull(ScheduleEntity.TYPE.states())
                .decode(
                    bytes.decode(
                        "v2hmaW5pc2hlZPZqaGFzU3RhcnRlZPVkbGFzdHQyMDI3LTAxLTAxVDAyOjAwOjAwWmVzaW5jZXQyMDI3LTAxLTAxVDAyOjAwOjAwWmV0aW1lc2VkYWlsef8=")))
        .isEqualTo(runs);
  }
}
