package dev.converge.node.cli.transfer;

import dev.converge.node.cli.transfer.RowSource.OriginConsumer;
import java.io.Closeable;
import java.io.IOException;

/** Rows of cells below a header: a CSV file, or a sheet of a workbook. */
interface Table extends Closeable {
  CsvHeader header();

  /** Passes on the header and all later rows. */
  void read(OriginConsumer consumer) throws IOException;

  /** A CSV file. */
  record Csv(InputFile file, CsvHeader header) implements Table {
    @Override
    public void read(OriginConsumer consumer) throws IOException {
      try (CsvRecords records =
          new CsvRecords(
              CsvHeader.openAt(file, header.line()), header.delimiter(), header.line())) {
        for (Origin row = records.next(); row != null; row = records.next()) {
          consumer.accept(row);
        }
      }
    }

    @Override
    public void close() {}
  }
}
