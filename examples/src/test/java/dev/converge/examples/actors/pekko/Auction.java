package dev.converge.examples.actors.pekko;

import dev.converge.examples.actors.AuctionProtocol.Bid;
import dev.converge.examples.actors.AuctionProtocol.BidPlaced;
import dev.converge.examples.actors.AuctionProtocol.Close;
import dev.converge.examples.actors.AuctionProtocol.Closed;
import dev.converge.examples.actors.AuctionProtocol.Command;
import dev.converge.examples.actors.AuctionProtocol.Event;
import dev.converge.examples.actors.AuctionProtocol.GetLot;
import dev.converge.examples.actors.AuctionProtocol.Lot;
import java.util.Set;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.persistence.typed.ReplicaId;
import org.apache.pekko.persistence.typed.ReplicationId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.ReplicatedEventSourcing;
import org.apache.pekko.persistence.typed.javadsl.ReplicationContext;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;

public final class Auction extends ReplicatedEventSourcedBehavior<Command, Event, Lot> {
  public static Behavior<Command> create(String id, ReplicaId self, Set<ReplicaId> all) {
    return ReplicatedEventSourcing.commonJournalConfig(
        new ReplicationId("auction", id, self), all, "read-journal", Auction::new);
  }

  private Auction(ReplicationContext context) {
    super(context);
  }

  @Override
  public Lot emptyState() {
    return new Lot(true, "", 0);
  }

  @Override
  public CommandHandler<Command, Event, Lot> commandHandler() {
    var builder = newCommandHandlerBuilder();
    builder
        .forState(Lot::open)
        .onCommand(Bid.class, this::onBid)
        .onCommand(
            Close.class,
            close -> Effect().persist(new Closed()).thenReply(close.replyTo(), lot -> lot));
    builder
        .forAnyState()
        .onCommand(Bid.class, bid -> Effect().reply(bid.replyTo(), StatusReply.error("closed")))
        .onCommand(Close.class, (lot, close) -> Effect().reply(close.replyTo(), lot))
        .onCommand(GetLot.class, (lot, get) -> Effect().reply(get.replyTo(), lot));
    return builder.build();
  }

  private ReplyEffect<Event, Lot> onBid(Lot lot, Bid bid) {
    if (bid.amount() <= lot.price()) {
      return Effect().reply(bid.replyTo(), StatusReply.error("bid more than " + lot.price()));
    }
    return Effect()
        .persist(new BidPlaced(bid.bidder(), bid.amount()))
        .thenReply(bid.replyTo(), after -> StatusReply.ack());
  }

  @Override
  public EventHandler<Lot, Event> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onEvent(BidPlaced.class, (lot, bid) -> lot.with(bid))
        .onEvent(Closed.class, (lot, closed) -> lot.closed())
        .build();
  }
}
