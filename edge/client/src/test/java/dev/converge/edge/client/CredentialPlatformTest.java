package dev.converge.edge.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.internal.store.JdbcDatabase;
import java.io.File;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import org.junit.jupiter.api.Test;

class CredentialPlatformTest {
  @Test
  void everyServiceOfThePlatformIsDelegated() throws Exception {
    for (Method method : Platform.class.getDeclaredMethods()) {
      if (!Modifier.isStatic(method.getModifiers())) {
        assertThat(CredentialPlatform.class.getMethod(method.getName(), method.getParameterTypes()))
            .extracting(Method::getDeclaringClass)
            .isEqualTo(CredentialPlatform.class);
      }
    }
  }

  @Test
  void theSupplierSurvivesAChangeOfPlatformAndTheLastCredentialCounts() throws Exception {
    Platform other = JdbcDatabase::new;
    EdgeConfig config = EdgeConfig.in(new File("unused")).credential(() -> "a").platform(other);

    CredentialPlatform both = (CredentialPlatform) config.platform();
    assertThat(config.token().get()).isEqualTo("a");
    assertThat(both.base()).isSameAs(other);
    assertThat(config.credential("b").platform()).isSameAs(other);
  }
}
