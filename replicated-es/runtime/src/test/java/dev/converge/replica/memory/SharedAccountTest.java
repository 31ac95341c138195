package dev.converge.replica.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SharedAccountTest {
  private static final long LIMIT = 1_000;

  private final SharedAccount account = new SharedAccount();

  private AtomicLong user(long used) {
    AtomicLong usage = new AtomicLong(used);
    account.join(usage);
    return usage;
  }

  @Test
  void a_single_user_has_the_whole_limit_whatever_it_uses() {
    assertThat(account.allowance(user(5_000), LIMIT)).isEqualTo(LIMIT);
  }

  @Test
  void a_busy_user_may_take_what_idle_users_leave() {
    for (int i = 0; i < 63; i++) {
      user(1);
    }
    assertThat(account.allowance(user(0), LIMIT)).isEqualTo(LIMIT - 63);
  }

  @Test
  void a_user_that_came_first_gives_way_until_both_are_equal() {
    user(100);
    AtomicLong first = user(900);
    AtomicLong second = user(0);
    assertThat(account.allowance(second, LIMIT)).isEqualTo(450);

    second.set(200);
    assertThat(account.allowance(first, LIMIT)).isEqualTo(700);

    second.set(450);
    assertThat(account.allowance(first, LIMIT)).isEqualTo(450);
  }

  @Test
  void users_that_keep_to_their_allowance_stay_within_the_limit_together() {
    AtomicLong[] users = {user(1_000), user(700), user(300), user(20), user(1_000)};
    for (AtomicLong one : users) {
      one.set(Math.min(one.get(), account.allowance(one, LIMIT)));
    }
    assertThat(account.total()).isEqualTo(LIMIT);
    assertThat(users[3].get()).isEqualTo(20);
  }

  @Test
  void a_user_that_leaves_returns_its_part() {
    AtomicLong leaving = user(400);
    AtomicLong staying = user(0);
    assertThat(account.allowance(staying, LIMIT)).isEqualTo(600);

    account.leave(leaving);
    assertThat(account.allowance(staying, LIMIT)).isEqualTo(LIMIT);
  }
}
