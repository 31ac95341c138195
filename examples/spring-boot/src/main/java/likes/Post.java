package likes;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.Set;
import java.util.TreeSet;

/** A post that each user can like once, on any node. */
final class Post extends ReplicatedEntity<Post.Like, Post.Like, Set<String>> {
  record Like(String user) {}

  static final EntityType<Like, Like, Set<String>> TYPE =
      EntityType.of("post", Post::new).withStates();

  @Override
  public Set<String> emptyState() {
    return Set.of();
  }

  @Override
  public Effect<Like> onCommand(Set<String> users, Like like) {
    return users.contains(like.user()) ? Effect.none() : Effect.persist(like);
  }

  @Override
  public Set<String> onEvent(Set<String> users, Like like, EventContext context) {
    Set<String> more = new TreeSet<>(users);
    more.add(like.user());
    return more;
  }
}
