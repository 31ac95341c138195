package dev.converge.projection.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.projection.query.internal.FeedOffsetSerializer;
import dev.converge.replica.feed.rows.FeedScope;
import dev.converge.replica.feed.rows.MergedRows;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Offsets are stored in applications' tables, so these fixtures must stay readable. */
class FeedOffsetTest {
  private static final String TEXT = "3MSAxIGVuZCA5MjIzMzcyMDM2ODU0Nzc1ODA3IC4uLm4gMSAuLi5vZiA0";
  private static final String BYTES =
      "3331203120656e642039323233333732303336383534373735383037202e2e2e6e2031202e2e2e6f662034";

  @Test
  void formatVersion1IsRead() throws Exception {
    FeedOffset offset = new FeedOffset(MergedRows.strictStart(FeedScope.merged(4)), true, true);
    FeedOffsetSerializer serializer = new FeedOffsetSerializer();
    assertThat(FeedOffset.parse(TEXT)).isEqualTo(offset);
    assertThat(serializer.fromBinary(HexFormat.of().parseHex(BYTES), "1")).isEqualTo(offset);
    assertThat(serializer.identifier()).isEqualTo(-7);
  }
}
