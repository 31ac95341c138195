package likes;

import dev.converge.node.entity.HostedType;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class Likes {
  public static void main(String[] args) {
    SpringApplication.run(Likes.class, args);
  }

  @Bean
  HostedType<?, ?, ?> posts() {
    return HostedType.of(Post.TYPE);
  }
}
