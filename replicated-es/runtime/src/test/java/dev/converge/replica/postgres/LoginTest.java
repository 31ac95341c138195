package dev.converge.replica.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          //pg-a/converge                       | true
          //pg-a:5432,pg-b/converge?sslrootcert=ca.crt | true
          //127.0.0.1,pg-b/converge             | true
          //localhost.example/converge          | true
          //127.0.0.1.example/converge          | true
          //pg-a/converge?sslmode=disable       | false
          //pg-a/converge?ssl=false             | false
          //localhost/converge                  | false
          //127.0.0.1:5433,127.0.0.2/converge   | false
          //[::1]:5432/converge                 | false
          converge                              | false
          """)
  void aServerOnTheNetworkIsVerifiedUnlessTheUrlSaysOtherwise(String url, boolean isVerified) {
    Login login = new Login("jdbc:postgresql:" + url, "converge", "", new Properties());

    assertThat(login.verifiesByDefault()).isEqualTo(isVerified);
  }
}
