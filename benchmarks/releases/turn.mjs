/** Makes the writes of one turn, and returns the node's CPU microseconds for each. */
export async function turn(node, { writes, callers, each, send }, round) {
  const before = node.cpu();
  let sent = 0;
  const caller = async () => {
    while (sent < writes) {
      sent += each;
      await send(node, round * writes + sent - each);
    }
  };
  await Promise.all(Array.from({ length: callers }, caller));
  return (node.cpu() - before) / writes;
}
