package dev.converge.languages.kotlin.ticket

import dev.converge.engine.fold.EventContext
import dev.converge.pekko.Effect
import dev.converge.pekko.EntityType
import dev.converge.pekko.ReplicatedEntity

sealed interface Change
data class Commented(val text: String, val channel: String = "web") : Change
object Closed : Change

data class Comments(val all: List<Commented>, val closed: Boolean)

class Ticket : ReplicatedEntity<Change, Change, Comments>() {
    override fun emptyState() = Comments(emptyList(), false)

    override fun onCommand(state: Comments, command: Change): Effect<Change> = Effect.persist(command)

    override fun onEvent(state: Comments, event: Change, context: EventContext) = when (event) {
        is Commented -> state.copy(all = state.all + event)
        Closed -> state.copy(closed = true)
    }
}

val TICKET = EntityType.of("ticket", ::Ticket).withStates()
