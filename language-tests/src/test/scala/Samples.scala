package dev.converge.languages.scala

import com.fasterxml.jackson.databind.annotation.JsonDeserialize
import dev.converge.languages.Sample
import scala.collection.immutable.{ListMap, SortedSet, TreeSet}
import scala.collection.mutable
import scala.reflect.ClassTag

sealed trait Change
case object Cleared extends Change
final case class Added(number: Int) extends Change
sealed trait Rare extends Change
final case class Doubled(number: Int) extends Rare
object Elsewhere { final case class Moved(number: Int) extends Change }

sealed abstract class Status(val code: Int)
object Status {
  case object Open extends Status(1)
  case object Closed extends Status(2)
}

final case class Plain(total: Int, text: String, `odd-name`: Boolean)
final case class Account(status: Status, balance: Int)
final case class Line(sku: String, count: Int)
final case class WithOption(last: Option[Line], note: Option[String])
final case class WithList(lines: List[Line], numbers: Seq[Int])
final case class WithMap(lines: Map[String, Line], tags: Set[String])
final case class WithTuple(pair: (String, Int), amount: BigDecimal, either: Either[String, Int])
final case class WithChanges(changes: Vector[Change])
final case class WithTime(at: Option[java.time.Instant])
final case class WithDefault(total: Int, channel: String = "web")
final case class WithLazy(total: Int) { lazy val text: String = s"#$total" }
final case class WithBody(total: Int) { val doubled: Int = 2 * total }
final case class ListOfLazy(all: List[WithLazy])
final case class ErasedLong(last: Option[Long])
final case class DeclaredLong(@JsonDeserialize(contentAs = classOf[java.lang.Long]) last: Option[Long])
final case class IntKeys(counts: Map[Int, String])
final case class Reversed(best: SortedSet[String])
final case class Ordered(counts: Map[String, Int])
final case class Defaulted(counts: Map[String, Int])
final case class Buffered(numbers: mutable.ArrayBuffer[Int])
final case class Tallied(counts: mutable.Map[String, Int], seen: mutable.LinkedHashSet[String])
final case class Linked(numbers: mutable.ListBuffer[Int])
final class Mutable { var numbers: List[Int] = Nil }

object Samples {
  private def of[T](empty: => T)(add: (T, Int) => T, show: T => Any = (it: T) => it)(implicit tag: ClassTag[T]) =
    new Sample[T](tag.runtimeClass.asInstanceOf[Class[T]], () => empty, add(_, _), show(_).toString)

  private def change(n: Int): Change = List(Cleared, Added(n), Doubled(n), Elsewhere.Moved(n))(n % 4)
  private def line(n: Int) = Line(s"sku$n", n)

  def all: java.util.List[Sample[_]] = java.util.List.of[Sample[_]](
    of[Change](Cleared)((_, n) => change(n), it => s"$it ${it eq Cleared}"),
    of(Plain(0, "", false))((it, n) => Plain(it.total + n, s"$n", !it.`odd-name`)),
    of(Account(Status.Open, 0))((it, _) => if (it.status == Status.Open) it.copy(balance = it.balance + 1) else it),
    of(WithOption(None, None))((it, n) => WithOption(Option.when(n % 3 > 0)(line(n)), it.last.map(_.sku))),
    of(WithList(Nil, Vector()))((it, n) => WithList((line(n) :: it.lines).take(5), (it.numbers :+ n).takeRight(5)), it => (it.lines, it.numbers.toList)),
    of(WithMap(Map(), Set()))(
      (it, n) => WithMap(it.lines - s"${n % 5}" + (s"${n % 7}" -> line(n)), it.tags - s"${n % 5}" + s"${n % 7}"),
      it => (it.lines.toList.sortBy(_._1), it.tags.toList.sorted)),
    of(WithTuple(("", 0), BigDecimal("0.10"), Left("")))((it, n) => WithTuple((s"$n", it.pair._2 + 1), it.amount + n, Right(n))),
    of(WithChanges(Vector()))((it, n) => WithChanges((it.changes :+ change(n)).takeRight(5)), it => (it, it.changes.contains(Cleared))),
    of(WithTime(None))((_, n) => WithTime(Some(java.time.Instant.ofEpochSecond(n)))),
    of(WithDefault(0))((it, n) => it.copy(total = it.total + n)),
    of(WithLazy(0))((it, n) => WithLazy(it.total + n), _.text),
    of(WithBody(0))((it, n) => WithBody(it.total + n), _.doubled),
    of(ListOfLazy(Nil))((it, n) => ListOfLazy((WithLazy(n) :: it.all).take(3)), _.all.map(_.text)),
    of(ErasedLong(None))((it, n) => ErasedLong(Some(it.last.getOrElse(0L) + n)), _.last.map(_ + 1)),
    of(DeclaredLong(None))((it, n) => DeclaredLong(Some(it.last.getOrElse(0L) + n)), _.last.map(_ + 1)),
    of(IntKeys(Map()))((it, n) => IntKeys(it.counts + (n % 3 -> s"$n")), _.counts.get(1)),
    of(Reversed(TreeSet()(Ordering[String].reverse)))((it, n) => Reversed((it.best + s"$n").take(3))),
    of(Ordered(ListMap()))((it, n) => Ordered(it.counts - s"${n % 9}" + (s"${n % 9}" -> n)), _.counts.toList),
    of(Defaulted(Map[String, Int]().withDefaultValue(0)))((it, n) => Defaulted(it.counts + ("all" -> (it.counts("all") + n))), _.counts("none")),
    of(Buffered(mutable.ArrayBuffer()))((it, n) => { it.numbers.addOne(n).dropInPlace(it.numbers.size - 3); it }),
    of(Tallied(mutable.Map(), mutable.LinkedHashSet()))(
      (it, n) => { it.counts(s"${n % 9}") = it.counts.getOrElse(s"${n % 9}", 0) + n; it.seen -= s"${n % 7}" += s"${n % 7}"; it },
      it => (it.counts.toList.sorted, it.seen.toList)),
    of(Linked(mutable.ListBuffer()))((it, n) => { it.numbers.addOne(n).dropInPlace(it.numbers.size - 3); it }),
    of(new Mutable)((it, n) => { it.numbers = (n :: it.numbers).take(3); it }, _.numbers)
  )
}
