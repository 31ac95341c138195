/**
 * The representations of a journal row: as it is submitted for writing ({@code Row}, {@code
 * PositionedRow}), as it is stored in the table ({@code EntryColumns}, {@code DependencyCodec}),
 * and as another replica imports it ({@code ExportCodec}).
 */
@NullMarked
package dev.converge.replica.journal.row;

import org.jspecify.annotations.NullMarked;
