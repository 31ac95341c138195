/**
 * The syntax of workbooks, JSON arrays and dates, which knows nothing of entities.
 *
 * <p>Workbooks are read with the JDK's ZIP and streaming XML readers. The small spreadsheet
 * libraries keep a workbook's shared strings on the heap, and so need memory for every row.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.cli.transfer.format;

import org.jspecify.annotations.NullMarked;
