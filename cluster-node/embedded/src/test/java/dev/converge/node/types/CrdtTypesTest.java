package dev.converge.node.types;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.entity.internal.builtin.ValueType;
import dev.converge.node.config.EntitiesConfig;
import java.util.List;
import org.junit.jupiter.api.Test;

class CrdtTypesTest {
  @Test
  void types_of_users_keep_their_names() {
    DocumentPolicy policy =
        new DocumentPolicy(
            DocumentPolicy.Resolver.MANUAL,
            DocumentPolicy.OnDeleteUpdate.DELETE_WINS,
            DocumentPolicy.OnCreateCreate.MERGE);
    assertThat(
            CrdtTypes.addedTo(
                List.of(
                    new DocumentType("list", policy),
                    new DocumentType("claim", policy),
                    new DocumentType("ydoc", policy),
                    new DocumentType("lease", policy),
                    new DocumentType("escrow", policy)),
                List.of(new DocumentType("text", policy).type()),
                EntitiesConfig.DEFAULT))
        .hasExactlyElementsOfTypes(
            DocumentType.class,
            DocumentType.class,
            DocumentType.class,
            DocumentType.class,
            DocumentType.class,
            ValueType.class);
  }
}
