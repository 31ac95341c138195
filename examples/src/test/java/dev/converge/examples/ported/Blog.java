package dev.converge.examples.ported;

import dev.converge.pekko.Effect;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.crdt.LwwTime;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.ReplicationContext;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/** The last writer wins, by a time in the event; with snapshots. */
public final class Blog
    extends ReplicatedEventSourcedBehavior<Blog.Command, Blog.Revision, Blog.Revision> {
  public static final String TYPE = "Blog";

  interface Command {}

  record Edit(String body, long millis, ActorRef<String> replyTo) implements Command {}

  record Read(ActorRef<String> replyTo) implements Command {}

  record Revision(String body, LwwTime time) {}

  static Behavior<Command> create(Stage.Site site) {
    return site.replicated(TYPE, "post", Blog::new);
  }

  private Blog(ReplicationContext replication) {
    super(replication);
  }

  @Override
  public Revision emptyState() {
    return new Revision("", new LwwTime(Long.MIN_VALUE, getReplicationContext().replicaId()));
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(100, 2);
  }

  @Override
  public CommandHandler<Command, Revision, Revision> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(
            Edit.class,
            (post, edit) ->
                Effect()
                    .persist(
                        new Revision(
                            edit.body(),
                            post.time()
                                .increase(edit.millis(), getReplicationContext().replicaId())))
                    .thenReply(edit.replyTo(), it -> it.body() + " at " + it.time().timestamp()))
        .onCommand(Read.class, (post, read) -> Effect().reply(read.replyTo(), post.body()))
        .build();
  }

  @Override
  public EventHandler<Revision, Revision> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onAnyEvent((post, edit) -> edit.time().isAfter(post.time()) ? edit : post);
  }

  public static void run(Stage stage) {
    var a = stage.spawn(0, Blog::create);
    var b = stage.spawn(1, Blog::create);
    stage.partitioned(() -> {
      stage.ask(a, new Edit("one", 50, stage.out()));
      stage.ask(b, new Edit("two", 50, stage.out()));
    });
    stage.awaitReply(b, new Read(stage.out()), "one");
    stage.ask(b, new Edit("three", 7, stage.out()));
    stage.awaitReply(a, new Read(stage.out()), "three");
  }
}
