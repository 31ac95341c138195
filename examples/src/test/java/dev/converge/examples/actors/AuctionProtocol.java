package dev.converge.examples.actors;

import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;

/** The commands, events and state that both versions of the auction share. */
public interface AuctionProtocol {
  sealed interface Command {}

  record Bid(String bidder, int amount, ActorRef<StatusReply<Done>> replyTo) implements Command {}

  record Close(ActorRef<Lot> replyTo) implements Command {}

  record GetLot(ActorRef<Lot> replyTo) implements Command {}

  sealed interface Event {}

  record BidPlaced(String bidder, int amount) implements Event {}

  record Closed() implements Event {}

  record Lot(boolean open, String leader, int price) {
    public Lot with(BidPlaced bid) {
      boolean leads =
          bid.amount() > price || (bid.amount() == price && bid.bidder().compareTo(leader) < 0);
      return leads ? new Lot(open, bid.bidder(), bid.amount()) : this;
    }

    public Lot closed() {
      return new Lot(false, leader, price);
    }
  }
}
