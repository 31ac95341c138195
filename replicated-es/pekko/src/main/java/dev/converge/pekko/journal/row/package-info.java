/**
 * The forms of a row of the journal: as it is handed over to be written ({@code Row}, {@code
 * PositionedRow}), as it stands in the table ({@code EntryForm}, {@code DependencyCodec}), and as
 * another replica imports it ({@code ExportCodec}).
 */
@NullMarked
package dev.converge.pekko.journal.row;

import org.jspecify.annotations.NullMarked;
