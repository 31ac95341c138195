package dev.converge.node.index.internal;

import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.ar.ArabicNormalizationFilter;
import org.apache.lucene.analysis.core.DecimalDigitFilter;
import org.apache.lucene.analysis.core.KeywordTokenizer;
import org.apache.lucene.analysis.fa.PersianNormalizationFilter;
import org.apache.lucene.analysis.in.IndicNormalizationFilter;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;

/** Maps the spellings of a text that is not ASCII to one, with Lucene's filters. Thread-safe. */
final class Spellings extends Analyzer {
  private static final Spellings FILTERS = new Spellings();

  /** Decomposition turns a symbol such as ㎏ into letters, which must not join their neighbors. */
  private static final Pattern SYMBOL = Pattern.compile("[™℠№]|([\\p{So}\\p{Sc}])");

  /** Nor must the digits of a fraction, a superscript or a circled number join another number. */
  private static final Pattern BETWEEN_NUMBERS =
      Pattern.compile("(?<=\\p{Nd})(?=\\p{No})|(?<=\\p{No})(?=[\\p{Nd}¼-¾⅐-⅟↉①-⒛])");

  private static final Pattern APOSTROPHE = Pattern.compile("[´ʹʻʼ׳״]");

  /**
   * The accents of Latin, Greek and Cyrillic, the optional vowels of Hebrew and Arabic, soft
   * hyphens, joiners and variation selectors. The marks of other scripts tell words apart.
   */
  private static final Pattern IGNORED =
      Pattern.compile(
          "[\\x{ad}\\x{300}-\\x{36f}\\x{591}-\\x{5bd}\\x{5bf}\\x{5c1}\\x{5c2}"
              + "\\x{64b}-\\x{65f}\\x{670}\\x{200d}\\x{fe00}-\\x{fe0f}]");

  private Spellings() {}

  static String fold(String text) {
    String apart = BETWEEN_NUMBERS.matcher(text).replaceAll(" ");
    String spaced = APOSTROPHE.matcher(SYMBOL.matcher(apart).replaceAll(" $1 ")).replaceAll("'");
    String plain =
        IGNORED.matcher(Normalizer.normalize(spaced, Normalizer.Form.NFKD)).replaceAll("");
    return FILTERS.normalize("", Words.lowerCase(plain)).utf8ToString().toLowerCase(Locale.ROOT);
  }

  @Override
  protected TokenStream normalize(String field, TokenStream text) {
    TokenStream arabic = new ArabicNormalizationFilter(new DecimalDigitFilter(text));
    return new ASCIIFoldingFilter(
        new IndicNormalizationFilter(new PersianNormalizationFilter(arabic)));
  }

  @Override
  protected TokenStreamComponents createComponents(String field) {
    return new TokenStreamComponents(new KeywordTokenizer());
  }
}
