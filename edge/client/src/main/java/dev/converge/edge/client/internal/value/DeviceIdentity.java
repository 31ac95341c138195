package dev.converge.edge.client.internal.value;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The identity and capabilities of a device, which it sends in the handshake.
 *
 * @param device its name
 * @param run the name of this process run, see {@link dev.converge.edge.protocol.WriteName}; stored
 *     before the first write
 * @param client name and version of its program
 * @param types the versions of the types that it knows
 * @param code the types whose code it has
 * @param can the {@link dev.converge.edge.protocol.internal.Capabilities} of its shell, besides
 *     those of every device
 */
public record DeviceIdentity(
    String device,
    String run,
    String client,
    Map<String, Integer> types,
    SortedSet<String> code,
    Set<String> can) {
  public DeviceIdentity {
    types = Map.copyOf(types);
    can = Set.copyOf(can);
    code = Collections.unmodifiableSortedSet(new TreeSet<>(code));
  }

  /** Returns a name that only this run of this device has. */
  public String author() {
    return device + "." + run;
  }

  /** Creates a device whose shell has no capabilities. */
  public DeviceIdentity(
      String device,
      String run,
      String client,
      Map<String, Integer> types,
      SortedSet<String> code) {
    this(device, run, client, types, code, Set.of());
  }
}
