package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.edge.client.core.Status;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.types.Wallets;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Three nodes, and users whose writes can lose. The last edit of an {@code offer} wins, and its
 * {@code text} is like it. The deletion of a {@code note} wins, and it has children of the type
 * {@code remark}. Only leads delete offers.
 */
final class LossyTeams implements AutoCloseable {
  private static final String RULES =
      """
      converge.files.enabled = on
      converge.access {
        member {
          readers = "['team:' + doc.team]"
          grants = "{doc.user: ['team:' + doc.team, doc.role + ':' + doc.team]}"
        }
        offer {
          readers = "['team:' + doc.team]"
          update = "true", history = "true", restore = "'lead:' + old.team in user.groups"
          delete = "'lead:' + old.team in user.groups"
        }
        text.like = offer
        note { readers = "['team:' + doc.team]", update = "true", delete = "true", restore = "true" }
        remark { parent { type = note, id = "doc.note" }, create = "true" }
      }
      """;

  static final EntityType<Show, Show, Show> SIGN =
      EntityType.<Show, Show, Show>of("sign", Sign::new).withStates();

  final TestClock clock = TestClock.inThePast();
  final ClockedCluster cluster;
  final Deployment deployment =
      new Deployment(
          Resolver.LAST_EDIT_WINS,
          node -> node.serve(Wallets.PLAIN).serve(SIGN).settings(ConfigFactory.parseString(RULES)));
  private final Accounts accounts;
  private final List<Phone> phones = new ArrayList<>();

  LossyTeams(Path folder) throws Exception {
    accounts = new Accounts(folder);
    cluster = new ClockedCluster(folder, 3, clock, Lifecycle.SQLITE, accounts);
    cluster.start(deployment, 0, 1, 2);
  }

  record Show(String words) {}

  /** A custom type whose last writer wins. */
  static final class Sign extends ReplicatedEntity<Show, Show, Show> {
    @Override
    public Show emptyState() {
      return new Show("");
    }

    @Override
    public Effect<Show> onCommand(Show state, Show command) {
      return Effect.persist(command);
    }

    @Override
    public Show onEvent(Show state, Show event, EventContext context) {
      return event;
    }

    @Override
    public ConflictResolver<Show, Show> conflicts() {
      return Resolvers.lastWriterWins(_ -> "words");
    }
  }

  /** A user's device, which is offline except while it syncs. */
  final class Phone {
    final String user;
    final String team;
    private final String role;
    EdgeClient client;

    private Phone(String user, String team, String role, int gateway) {
      this.user = user;
      this.team = team;
      this.role = role;
      admit();
      this.client = open(gateway);
      List.of("offer", "note", "remark", "text").forEach(type -> client.want(type, team));
      settle();
    }

    private EdgeClient open(int gateway) {
      EdgeConfig config =
          cluster
              .deviceConfig(user)
              .documents("remark")
              .credential(accounts.token(user))
              .riskingWritesOnPowerLoss();
      EdgeClient opened = EdgeClient.open(config.gateway(cluster.uri(gateway, "").toString()));
      opened.pause();
      return opened;
    }

    void restartAt(int gateway) {
      client.close();
      client = open(gateway);
    }

    void admit() {
      put("member/" + user, "'user':'%s','team':'%s','role':'%s'".formatted(user, team, role));
    }

    void revoke() {
      put("member/" + user, "'team':'none'");
    }

    /** Syncs until each write is safe or refused, and the device has what the nodes have. */
    void settle() {
      cluster.replicate();
      client.resume();
      await(user + " has synced")
          .until(() -> {
            boolean wasSent = isSent();
            boolean isSynced = done(client.sync()).error() == null;
            if (client.queue().all().stream()
                .anyMatch(it -> it.status() == Status.SENDING && it.why() != null)) {
              cluster.passBatchDeadline();
            }
            return wasSent && isSynced;
          });
      client.pause();
      phones.forEach(Phone::acknowledge);
    }

    private void acknowledge() {
      client
          .entities()
          .forEach(name -> cluster.acknowledge(client.entity(name.type(), name.id()).token()));
    }

    private boolean isSent() {
      return client.queue().all().stream()
          .allMatch(it -> it.status() == Status.SAFE || it.status().isLeft());
    }

    /** Returns the failed writes as {@code TYPE STATUS CODE}. */
    List<String> failed() {
      return client.queue().refused().stream()
          .map(it -> it.type() + ' ' + it.status().word() + ' ' + it.refusalCode())
          .toList();
    }

    QueuedWrite firstFailed() {
      return client.queue().refused().getFirst();
    }
  }

  Phone phone(String user, String team, String role, int gateway) {
    Phone phone = new Phone(user, team, role, gateway);
    phones.add(phone);
    return phone;
  }

  void put(String entity, String fields) {
    cluster.write(0, entity, json("{'command':'patch','fields':{" + fields + "}}")).expect(200);
  }

  /** Creates a document of a team, whose name is the beginning of its id up to a hyphen. */
  void create(String type, String id) {
    put(type + '/' + id, "'team':'%s','state':'open'".formatted(id.split("-")[0]));
  }

  JsonNode state(String entity) {
    return cluster.read(0, entity).body().path("state");
  }

  /** Lets a moment pass, so that the times of devices are in the order of the test's steps. */
  void tick() {
    clock.advance(Duration.ofSeconds(1));
  }

  void cutOffLastNode() {
    cluster.node(2).faults().cut(Set.of(cluster.name(0), cluster.name(1)));
  }

  void heal() {
    cluster.node(2).faults().heal();
  }

  void closePhones() {
    phones.forEach(phone -> phone.client.close());
    phones.clear();
  }

  @Override
  public void close() {
    closePhones();
    cluster.close();
    accounts.close();
  }
}
