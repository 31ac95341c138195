package dev.converge.node.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ScopesTest {
  private static final Scopes SHOP =
      new Scopes(List.of("cart/", "stock/eu/", "stock/"), List.of("cart", "order:eu-"));

  @Test
  void
      a_token_that_names_nothing_is_for_everything_and_one_that_names_types_is_not_for_the_store() {
    assertThat(Scopes.said(Optional.empty(), Optional.empty()).isAll()).isTrue();
    Scopes carts = Scopes.said(Optional.empty(), Optional.of(List.of("cart")));
    assertThat(carts.hasEntity("cart", "1")).isTrue();
    assertThat(carts.hasKey("cart")).isFalse();
    assertThat(carts.keysWithin("")).isEmpty();
    assertThat(Scopes.said(Optional.of(List.of()), Optional.empty()).hasKey("x")).isFalse();
  }

  @Test
  void entities_are_named_by_type_or_by_how_their_ids_begin() {
    assertThat(SHOP.hasEntity("cart", "anything")).isTrue();
    assertThat(SHOP.hasEntity("carts", "anything")).isFalse();
    assertThat(SHOP.hasEntity("order", "eu-7")).isTrue();
    assertThat(SHOP.hasEntity("order", "us-7")).isFalse();
    assertThat(SHOP.idsWithin("order", "")).containsExactly("eu-");
    assertThat(SHOP.idsWithin("order", "eu-7")).containsExactly("eu-7");
    assertThat(SHOP.idsWithin("order", "us")).isEmpty();
  }

  @Test
  void a_list_is_narrowed_to_parts_that_do_not_overlap() {
    assertThat(SHOP.keysWithin("")).containsExactly("cart/", "stock/");
    assertThat(SHOP.keysWithin("sto")).containsExactly("stock/");
    assertThat(SHOP.keysWithin("stock/us/")).containsExactly("stock/us/");
    assertThat(SHOP.keysWithin("user/")).isEmpty();
    assertThat(Scopes.ALL.keysWithin("x")).containsExactly("x");
    assertThat(new Scopes(List.of("\uFFFD", "\uD83D\uDE00"), List.of()).keysWithin(""))
        .containsExactly("\uFFFD", "\uD83D\uDE00");
  }

  @Test
  void a_role_may_do_what_those_below_it_may() {
    assertThat(Role.OPERATE.includes(Role.WRITE)).isTrue();
    assertThat(Role.READ.includes(Role.READ)).isTrue();
    assertThat(Role.READ.includes(Role.WRITE)).isFalse();
  }

  @Test
  void aStarAsTheTypeCoversEveryApplicationType() {
    Scopes team = new Scopes(List.of(), List.of("*:north/"));
    assertThat(team.hasEntity("job", "north/1")).isTrue();
    assertThat(team.idsWithin("note", "")).containsExactly("north/");
    assertThat(team.hasEntity("job", "south/1")).isFalse();
    assertThat(team.hasEntity("converge.telemetry", "north/1")).isFalse();
    assertThat(team.warnings()).isEmpty();
  }

  @Test
  void wildcardsAndStraySpacesInPrefixesGetAWarning() {
    List<String> slips = List.of("note:north/*", "note: north/", "note :north/", "note:north/ ");
    assertThat(new Scopes(List.of("cart/*"), slips).warnings()).hasSize(5);
    assertThat(new Scopes(List.of(""), List.of("note:New York/")).warnings()).isEmpty();
  }
}
