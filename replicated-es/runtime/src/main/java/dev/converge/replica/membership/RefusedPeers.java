package dev.converge.replica.membership;

import dev.converge.replica.wire.Forms;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The peers whose last message had format versions that do not fit this node's. Runs on the loop.
 */
final class RefusedPeers {
  private final Map<String, Forms> refused = new TreeMap<>();

  /** Records the format versions that a peer writes and reads. */
  void heard(String peer, Forms forms) {
    if (forms.fits(Forms.OWN)) {
      refused.remove(peer);
    } else {
      refused.put(peer, forms);
    }
  }

  /** Returns a note for operators on each of these peers. */
  List<String> notes() {
    return refused.entrySet().stream().map(it -> it.getValue().mismatch(it.getKey())).toList();
  }
}
