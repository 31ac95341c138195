package dev.converge.crdt.json;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.Module;
import dev.converge.crdt.binary.DecodingLimits;
import java.util.Objects;

/**
 * A Jackson module that adds support for the types in {@link dev.converge.crdt} to an {@code
 * ObjectMapper}.
 *
 * <pre>{@code
 * ObjectMapper mapper = JsonMapper.builder().addModule(new CrdtModule()).build();
 * String json = mapper.writeValueAsString(set);
 * ORSet<String> read = mapper.readValue(json, new TypeReference<ORSet<String>>() {});
 * }</pre>
 *
 * <p>The mapper serializes elements, keys and values according to their static types. Default
 * typing is not needed, and class names are never read from the input. Invalid input causes a
 * {@code JsonMappingException} that describes the error. The limits on input size, depth and string
 * length come from the mapper's {@code StreamReadConstraints}; {@link CrdtJson} configures them.
 */
public final class CrdtModule extends Module {
  private final DecodingLimits limits;

  /** Creates an instance with the default limits. */
  public CrdtModule() {
    this(DecodingLimits.DEFAULT);
  }

  /**
   * Creates an instance with the given decoding limits.
   *
   * @param limits the limits, of which this module enforces the element count and the nesting depth
   *     of variants
   */
  public CrdtModule(DecodingLimits limits) {
    this.limits = Objects.requireNonNull(limits, "limits");
  }

  @Override
  public String getModuleName() {
    return "converge-crdt";
  }

  @Override
  public Version version() {
    return new Version(1, 0, 0, null, "dev.converge", "converge-crdt");
  }

  @Override
  public void setupModule(SetupContext context) {
    context.addSerializers(new CrdtSerializers());
    context.addDeserializers(new CrdtDeserializers(limits));
  }
}
