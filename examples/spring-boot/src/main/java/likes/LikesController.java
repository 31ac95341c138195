package likes;

import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityAnswer;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
record LikesController(Entities entities) {
  @PutMapping("/posts/{id}/likes/{user}")
  CompletionStage<Set<String>> like(@PathVariable String id, @PathVariable String user) {
    return entities.get(Post.TYPE, id).run(new Post.Like(user)).thenApply(EntityAnswer::state);
  }
}
