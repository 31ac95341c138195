package dev.converge.examples.onlineretail;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;

/**
 * One invoice.
 *
 * @param line the 1-based line number in the data file, used as the invoice number
 * @param codes the stock codes in order; a code that appears twice was bought twice
 */
public record Basket(int line, List<String> codes) {
  /** The number of baskets in the data set. */
  public static final int ALL = 25_900;

  public Basket {
    codes = List.copyOf(codes);
  }

  /** Returns the first {@code count} baskets of the data set. */
  public static List<Basket> read(int count) {
    List<Basket> baskets = new ArrayList<>();
    try (InputStream file = Basket.class.getResourceAsStream("baskets.csv.gz")) {
      if (file == null) {
        throw new IllegalStateException("resource baskets.csv.gz not found on the class path");
      }
      BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(new GZIPInputStream(file), StandardCharsets.UTF_8));
      for (String line = lines.readLine();
          line != null && baskets.size() < count;
          line = lines.readLine()) {
        baskets.add(parse(baskets.size() + 1, line));
      }
      return baskets;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Basket parse(int number, String line) {
    List<String> codes = new ArrayList<>();
    for (String code : line.split(",")) {
      if (!code.isBlank()) {
        codes.add(code.strip());
      }
    }
    return new Basket(number, codes);
  }
}
