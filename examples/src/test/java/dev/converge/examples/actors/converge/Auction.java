package dev.converge.examples.actors.converge;

import dev.converge.examples.actors.AuctionProtocol.Bid;
import dev.converge.examples.actors.AuctionProtocol.BidPlaced;
import dev.converge.examples.actors.AuctionProtocol.Close;
import dev.converge.examples.actors.AuctionProtocol.Closed;
import dev.converge.examples.actors.AuctionProtocol.Command;
import dev.converge.examples.actors.AuctionProtocol.Event;
import dev.converge.examples.actors.AuctionProtocol.GetLot;
import dev.converge.examples.actors.AuctionProtocol.Lot;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.Effect;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.pekko.javadsl.ReplyEffect;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.pattern.StatusReply;

public final class Auction extends ReplicatedEventSourcedBehavior<Command, Event, Lot> {
  public static final EntityType<Command, Event, Lot> TYPE =
      ReplicatedEventSourcing.entityType("auction", Auction::new).withStates();

  public static Behavior<Command> create(String id, Entities entities) {
    return ReplicatedEventSourcing.behavior(entities, TYPE, id);
  }

  private Auction(PersistenceId id) {
    super(id);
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
