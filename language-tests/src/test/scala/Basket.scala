package dev.converge.languages.scala.basket

import dev.converge.engine.fold.EventContext
import dev.converge.pekko.{Effect, EntityType, ReplicatedEntity}

sealed trait Change
final case class Put(item: String, note: Option[String], count: Int = 1) extends Change
case object Emptied extends Change

final case class Items(counts: Map[String, Int], lastNote: Option[String])

class Basket extends ReplicatedEntity[Change, Change, Items] {
  override def emptyState(): Items = Items(Map.empty, None)

  override def onCommand(state: Items, command: Change): Effect[Change] = Effect.persist(command)

  override def onEvent(state: Items, event: Change, context: EventContext): Items = event match {
    case Put(item, note, count) => Items(state.counts.updated(item, count), note)
    case Emptied                => emptyState()
  }
}

object Basket {
  val Type: EntityType[Change, Change, Items] =
    EntityType.of[Change, Change, Items]("basket", () => new Basket).withStates()
}
