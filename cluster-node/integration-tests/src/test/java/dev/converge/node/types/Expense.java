package dev.converge.node.types;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Stream;

/** A type whose classes use every convention of the JSON that nodes derive. */
final class Expense extends ReplicatedEntity<Expense.Order, Expense.Event, Expense.State> {
  static final Module MODULE =
      new SimpleModule("accounts")
          .addSerializer(Account.class, ToStringSerializer.instance)
          .addDeserializer(
              Account.class,
              new JsonDeserializer<>() {
                @Override
                public Account deserialize(JsonParser in, DeserializationContext context)
                    throws IOException {
                  return new Account(Integer.parseInt(in.getText().substring(1)));
                }
              });

  static final EntityType<Order, Event, State> TYPE =
      EntityType.of("expense", Expense::new).withModules(MODULE).withStates();

  sealed interface Order {}

  record Submit(Line line, Optional<String> note) implements Order {
    public boolean isUrgent() {
      return note.isPresent();
    }
  }

  sealed interface Review extends Order {}

  @JsonTypeName("ok")
  record Approve() implements Review {}

  enum Flag implements Review {
    LATE,
    LOST
  }

  sealed interface Event {}

  record Submitted(Line line, Optional<String> note) implements Event {}

  record Marked(String mark) implements Event {}

  record State(List<Line> lines, Optional<String> mark) {
    public int getCount() {
      return lines.size();
    }
  }

  sealed interface Payment {}

  record Cash() implements Payment {}

  record Card(@JsonProperty("last4") String digits, YearMonth expires) implements Payment {}

  record Account(int number) {
    @Override
    public String toString() {
      return "#" + number;
    }
  }

  record Project(String code) {}

  record Seat(int row, String letter) {}

  record Times(
      Instant instant,
      LocalTime time,
      LocalDateTime local,
      OffsetTime offsetTime,
      OffsetDateTime offset,
      ZonedDateTime zoned,
      Year year,
      MonthDay day,
      Duration duration,
      Period period,
      ZoneId zone,
      ZoneOffset zoneOffset) {}

  record Line(
      BigDecimal amount,
      LocalDate day,
      @JsonFormat(pattern = "dd.MM.yyyy") Optional<LocalDate> due,
      Account account,
      Payment payment,
      Card card,
      Optional<List<Payment>> refunds,
      Optional<Payment> deposit,
      OptionalInt guests,
      Map<Project, BigDecimal> shares,
      Map<Seat, Long> seats,
      Map<LocalDate, UUID> receipts,
      Times times) {
    public boolean isLarge() {
      return amount.compareTo(BigDecimal.TEN) > 0;
    }
  }

  /** Returns a line whose optional components are all present, or all empty. */
  static Line line(String amount, boolean isFull) {
    ZonedDateTime at = ZonedDateTime.parse("2027-01-09T10:15:00.123456789+01:00[Europe/Oslo]");
    Card card = new Card("0042", YearMonth.of(2029, 3));
    return new Line(
        new BigDecimal(amount),
        at.toLocalDate(),
        Optional.of(LocalDate.of(2027, 2, 1)).filter(_ -> isFull),
        new Account(4711),
        isFull ? card : new Cash(),
        card,
        Optional.of(List.<Payment>of(new Cash(), card)).filter(_ -> isFull),
        Optional.<Payment>of(card).filter(_ -> isFull),
        isFull ? OptionalInt.of(3) : OptionalInt.empty(),
        Map.of(new Project("north"), new BigDecimal("0.50")),
        Map.of(new Seat(7, "A"), Long.MAX_VALUE),
        Map.of(at.toLocalDate(), new UUID(1, 2)),
        new Times(
            at.toInstant(),
            LocalTime.NOON,
            at.toLocalDateTime(),
            at.toOffsetDateTime().toOffsetTime(),
            at.toOffsetDateTime(),
            at,
            Year.of(2027),
            MonthDay.of(2, 29),
            Duration.ofMinutes(90),
            Period.ofDays(3),
            at.getZone(),
            at.getOffset()));
  }

  @Override
  public State emptyState() {
    return new State(List.of(), Optional.empty());
  }

  @Override
  public Effect<Event> onCommand(State state, Order order) {
    return Effect.persist(
        switch (order) {
          case Submit it -> new Submitted(it.line(), it.note());
          case Approve _ -> new Marked("approved");
          case Flag it -> new Marked(it.name());
        });
  }

  @Override
  public State onEvent(State state, Event event, EventContext context) {
    return switch (event) {
      case Submitted it ->
          new State(
              Stream.concat(state.lines().stream(), Stream.of(it.line())).toList(), state.mark());
      case Marked it -> new State(state.lines(), Optional.of(it.mark()));
    };
  }
}
