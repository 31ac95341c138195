package dev.converge.entity.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.Module;
import dev.converge.entity.internal.types.ActorSerializers;
import dev.converge.entity.internal.types.CodecSettings;
import dev.converge.entity.internal.types.WireException;
import java.util.List;
import org.junit.jupiter.api.Test;

class BoundSerializersTest {
  private static final class Unbound implements ActorSerializers {
    @Override
    public List<Module> modules() {
      return List.of();
    }

    @Override
    public String binding(Class<?> type) {
      return null;
    }

    @Override
    public String serializerOf(Class<?> type) {
      return null;
    }

    @Override
    public Serialized serialize(Object value) {
      return null;
    }

    @Override
    public Object deserialize(Serialized serialized) {
      throw new WireException("no serializer is bound", null);
    }
  }

  @Test
  void a_stored_list_that_starts_like_the_mark_of_a_serializer_stays_a_list() throws Exception {
    JavaType type = Cbor.MAPPER.getTypeFactory().constructCollectionType(List.class, Object.class);
    var codec =
        new CborStates<List<?>>(type, false, new CodecSettings(List.of(), new Unbound())) {};
    for (List<?> list : List.of(List.of("@pekko", "a", "b", "c"), List.of("@pekko", 1, "b", "c"))) {
      assertThat(codec.decode(Cbor.MAPPER.writeValueAsBytes(list))).isEqualTo(list);
    }
  }
}
