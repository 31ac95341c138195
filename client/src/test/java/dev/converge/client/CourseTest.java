package dev.converge.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.client.Course.Kind;
import dev.converge.client.Course.Next;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What follows an attempt: each row is a rule for calls that are to count once. */
class CourseTest {
  @ParameterizedTest(name = "{0}: {1} leads to {2}, and after a lost attempt to {3}")
  @CsvSource({
    "READ, ANSWERED, ANSWER, ANSWER",
    "READ, NOT_DONE, ELSEWHERE, ELSEWHERE",
    "READ, LOST, ELSEWHERE, ELSEWHERE",
    "READ, UNAVAILABLE, ELSEWHERE, ELSEWHERE",
    "READ, REFUSED, FAIL, FAIL",
    "READ, INVALID, FAIL, FAIL",
    "KNOWN_EVERYWHERE, ANSWERED, ANSWER, ANSWER",
    "KNOWN_EVERYWHERE, NOT_DONE, ELSEWHERE, ELSEWHERE",
    "KNOWN_EVERYWHERE, LOST, ELSEWHERE, ELSEWHERE",
    "KNOWN_EVERYWHERE, UNAVAILABLE, ELSEWHERE, ELSEWHERE",
    "KNOWN_EVERYWHERE, REFUSED, FAIL, UNKNOWN",
    "KNOWN_EVERYWHERE, INVALID, FAIL, UNKNOWN",
    "KNOWN_AT_ONE_NODE, ANSWERED, ANSWER, ANSWER",
    "KNOWN_AT_ONE_NODE, NOT_DONE, ELSEWHERE, SAME_RUN",
    "KNOWN_AT_ONE_NODE, LOST, SAME_RUN, SAME_RUN",
    "KNOWN_AT_ONE_NODE, OTHER_RUN, AFRESH, UNKNOWN",
    "KNOWN_AT_ONE_NODE, UNAVAILABLE, FAIL, UNKNOWN",
    "KNOWN_AT_ONE_NODE, REFUSED, FAIL, FAIL",
    "KNOWN_AT_ONE_NODE, INVALID, FAIL, UNKNOWN",
  })
  void whatFollows(Kind kind, Outcome outcome, Next first, Next afterALostOne) {
    assertThat(new Course(kind).after(outcome, true)).isEqualTo(first);
    Course course = new Course(kind);
    course.after(Outcome.LOST, true);
    assertThat(course.after(outcome, true)).isEqualTo(afterALostOne);
  }

  @ParameterizedTest
  @CsvSource({"READ, ELSEWHERE", "KNOWN_EVERYWHERE, ELSEWHERE", "KNOWN_AT_ONE_NODE, UNKNOWN"})
  void withoutAnyRunToAskAgainALostOperationOfTheStoreStaysUnknown(Kind kind, Next next) {
    assertThat(new Course(kind).after(Outcome.LOST, false)).isEqualTo(next);
  }
}
