package dev.converge.node.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.datatype.jsr310.deser.LocalDateDeserializer;
import com.fasterxml.jackson.datatype.jsr310.ser.LocalDateSerializer;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.json.Form;
import dev.converge.node.json.BadInputException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The numbers and dates that a command of a derived type accepts. */
class DerivedValuesTest {
  record Bill(BigDecimal price, int items, long number, LocalDate due) {}

  private static final class Bills extends ReplicatedEntity<Bill, Bill, Bill> {
    @Override
    public Bill emptyState() {
      return new Bill(BigDecimal.ZERO, 0, 0, LocalDate.of(2027, 1, 1));
    }

    @Override
    public Effect<Bill> onCommand(Bill state, Bill bill) {
      return Effect.persist(bill);
    }

    @Override
    public Bill onEvent(Bill state, Bill bill, EventContext context) {
      return bill;
    }
  }

  private static final EntityType<Bill, Bill, Bill> BILL =
      EntityType.of("bill", Bills::new).withStates();

  private static Bill parse(String price, String items, String number) {
    return HostedType.of(BILL).parseCommand(json(price, items, number, "2027-03-14"));
  }

  private static String json(String price, String items, String number, String due) {
    return "{'command':'bill','price':%s,'items':%s,'number':%s,'due':'%s'}"
        .formatted(price, items, number, due)
        .replace('\'', '"');
  }

  @Test
  void a_price_keeps_its_scale_as_a_number_and_as_a_string() {
    BigDecimal net =
        parse("100.00", "1", "1").price().divide(new BigDecimal("1.19"), RoundingMode.HALF_UP);
    assertThat(net).hasToString("84.03");
    assertThat(parse("'12.50'", "1", "1").price()).hasToString("12.50");
    assertThat(parse("100", "1", "1").price()).hasToString("100");
  }

  @Test
  void an_integer_may_have_a_point_and_a_long_may_be_a_string() {
    assertThat(parse("1", "2.00", "'9007199254740993'"))
        .returns(2, Bill::items)
        .returns(9007199254740993L, Bill::number);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      textBlock =
          """
          '1e9999', 1, 1, price
          '12 EUR', 1, 1, price
          '', 1, 1, price
          1, 2.5, 1, items
          1, '2', 1, items
          1, 3e9, 1, items
          1, 1, '1.5', number
          1, 1, '9223372036854775808', number
          """)
  void a_value_that_does_not_fit_is_refused_by_its_name(
      String price, String items, String number, String field) {
    assertThatThrownBy(() -> parse(price, items, number))
        .isInstanceOf(BadInputException.class)
        .hasMessageContaining("field '" + field + "'");
  }

  record Due(@JsonFormat(pattern = "dd.MM.yyyy") LocalDate on) {}

  private static final class Dues extends ReplicatedEntity<Due, Due, Integer> {
    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public Effect<Due> onCommand(Integer state, Due due) {
      return Effect.persist(due);
    }

    @Override
    public Integer onEvent(Integer state, Due due, EventContext context) {
      return state + 1;
    }
  }

  @Test
  void a_date_with_a_pattern_is_described_by_it_and_must_exist() {
    HostedType<Due, Due, Integer> served = HostedType.of(EntityType.of("due", Dues::new));
    Function<String, Due> on =
        text -> served.parseCommand("{\"command\":\"due\",\"on\":\"" + text + "\"}");

    assertThat(on.apply("28.02.2027").on()).isEqualTo("2027-02-28");
    assertThatThrownBy(() -> on.apply("2027-02-28")).hasMessageContaining("dd.MM.yyyy");
    assertThatThrownBy(() -> on.apply("31.02.2027")).hasMessageContaining("field 'on'");
    assertThat(
            Form.of(fields -> served.command("due", fields)).schema(Map.of()).at("/properties/on"))
        .hasToString("{\"type\":\"string\",\"description\":\"in the format dd.MM.yyyy\"}");
  }

  @Test
  void the_types_own_time_module_applies_to_json_and_leaves_stored_data_as_it_was() {
    DateTimeFormatter german = DateTimeFormatter.ofPattern("dd.MM.yyyy", Locale.ROOT);
    EntityType<Bill, Bill, Bill> own =
        BILL.withModules(
            new JavaTimeModule()
                .addSerializer(LocalDate.class, new LocalDateSerializer(german))
                .addDeserializer(LocalDate.class, new LocalDateDeserializer(german)));
    HostedType<Bill, Bill, Bill> served = HostedType.of(own);

    Bill bill = served.parseCommand(json("1", "1", "1", "14.03.2027"));

    assertThat(bill.due()).isEqualTo("2027-03-14");
    assertThat(served.state(bill).path("due").asText()).isEqualTo("14.03.2027");
    assertThatThrownBy(() -> served.parseCommand(json("1", "1", "1", "2027-03-14")))
        .hasMessageContaining("such as 31.12.2027");
    assertThat(served.parseState(served.state(bill))).isEqualTo(bill);
    assertThat(own.events().encode(bill)).isEqualTo(BILL.events().encode(bill));
    assertThat(own.events().decode(BILL.events().encode(bill))).isEqualTo(bill);
  }
}
