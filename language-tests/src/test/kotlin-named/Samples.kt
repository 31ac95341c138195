package dev.converge.languages.kotlin.named

import dev.converge.languages.Sample

// Compiled with -java-parameters, with which release 0.6.0 stored these without Kotlin's module.

data class NamedFlag(val isOn: Boolean, val total: Long, val note: String? = "none")
class NamedBean { var isOn = false; var total = 0 }

@JvmInline value class Id(val value: String)
data class NamedValue(val id: Id, val total: Int)

fun all(): List<Sample<*>> = listOf(
    Sample(NamedFlag::class.java, { NamedFlag(false, 0) }, { it, n -> NamedFlag(!it.isOn, it.total + n, null) }, { "$it" }),
    Sample(NamedBean::class.java, ::NamedBean, { it, n -> it.apply { isOn = true; total += n } }, { "${it.isOn} ${it.total}" }),
    Sample(NamedValue::class.java, { NamedValue(Id(""), 0) }, { it, n -> NamedValue(Id("$n"), it.total + n) }, { "$it" }),
)
