package dev.converge.languages.kotlin

import dev.converge.languages.Sample
import java.time.Instant

// Compiled for Java 8 and without -java-parameters, so only Kotlin's metadata has subtypes and names.

sealed class Status(val code: Int)
object Open : Status(1)
data object Closed : Status(2)
data class Held(val days: Int) : Status(3)

@JvmInline value class Cents(val value: Long)

data class Account(val status: Status, val balance: Int)
data class Nested(val lines: List<Held>, val byName: Map<String, Held?>, val tags: Set<String>, val at: Instant?)
data class Flag(val isOn: Boolean, val total: Long)
data class Secret(private val total: Int = 0, val text: String = "") { fun plus(n: Int) = copy(total = total + n) }
data class Priced(val price: Cents, val earlier: List<Cents>)
data class Paired(val pair: Pair<String, Int>, val count: UInt)
data class Lazily(val total: Int) { val text by lazy { "#$total" } }
data class Defaulted(val counts: Map<String, Int>)
class Bean { var numbers: List<Int> = emptyList(); var isOdd = false }

private inline fun <reified T> of(noinline empty: () -> T, noinline show: (T) -> Any? = { it }, noinline add: (T, Int) -> T) =
    Sample(T::class.java, empty, add) { show(it).toString() }

fun all(): List<Sample<*>> = listOf(
    of<Status>({ Open }, { listOf(it === Open, it === Closed, it as? Held) }) { _, n -> listOf(Open, Closed, Held(n))[n % 3] },
    of({ Account(Open, 0) }, { it.balance to (it.status === Open) }) { it, _ -> if (it.status == Open) it.copy(balance = it.balance + 1) else it },
    of({ Nested(emptyList(), emptyMap(), emptySet(), null) }) { it, n ->
        Nested((it.lines + Held(n)).takeLast(3), it.byName + ("${n % 3}" to Held(n)), it.tags + "${n % 4}", Instant.ofEpochSecond(n.toLong()))
    },
    of({ Flag(false, 0) }) { it, n -> Flag(!it.isOn, it.total + n) },
    of({ Secret() }) { it, n -> it.plus(n) },
    of({ Priced(Cents(0), emptyList()) }) { it, n -> Priced(Cents(it.price.value + n), listOf(it.price)) },
    of({ Paired("" to 0, 0u) }) { it, n -> Paired("$n" to n, it.count + 1u) },
    of({ Lazily(0) }, { it.text }) { it, n -> Lazily(it.total + n) },
    of({ Defaulted(mutableMapOf<String, Int>().withDefault { 0 }) }, { it.counts.getValue("none") }) { it, n ->
        Defaulted((it.counts + ("all" to it.counts.getValue("all") + n)).toMutableMap().withDefault { 0 })
    },
    of(::Bean, { it.numbers to it.isOdd }) { it, n -> it.apply { numbers = (numbers + n).takeLast(3); isOdd = n % 2 == 1 } },
)
