// The address `roadmap` is the claim `address/roadmap`, whose value is the id of a board.
import type { ClaimState } from '@converge/edge';
import { useQuery } from '@converge/edge/react';
import { fetchToken, NODE_URL } from '../../web/demo';
import type { Board } from './documents';

const PREFIX = 'address/';
const ADDRESS = /^[a-z0-9][a-z0-9-]{2,39}$/;

export const claimOf = (address: string) => PREFIX + address;

/** Returns a function that lists a board's addresses, also offline. */
export function useAddresses() {
  const { rows: claims } = useQuery({ type: 'claim', prefix: PREFIX });
  // Anybody can claim an address for any board, so only the claims of its owner count.
  return (board: Board) =>
    claims
      .filter(({ value: claim }) => claim.value === board.id && claim.owner === board.owner)
      .map(({ id }) => id.slice(PREFIX.length));
}

/** Makes a final write, which devices cannot queue. Returns the claim after it, or nothing if that is hidden. */
async function writeFinal(address: string, command: ClaimState & { command: string; owner: string }) {
  let response: Response;
  try {
    response = await fetch(
      `${NODE_URL}/v1/entities/claim/${encodeURIComponent(claimOf(address))}?write=final&timeout=30s`,
      {
        method: 'POST',
        headers: { Authorization: `Bearer ${await fetchToken(command.owner)}`, 'Content-Type': 'application/json' },
        body: JSON.stringify(command),
      },
    );
  } catch {
    throw new Error('Changing the address needs a connection.');
  }
  if (response.status === 403) return undefined;
  // The write may still win. Repeating it is harmless, and tells the outcome.
  if (!response.ok) throw new Error(`The address is not confirmed yet (status ${response.status}). Try again.`);
  return ((await response.json()) as { state?: ClaimState }).state;
}

/** Gives a board an address, or none if that is empty, and then frees its former ones. */
export async function setAddress({ id, owner }: Board, address: string, former: string[]) {
  if (address) {
    if (!ADDRESS.test(address)) throw new Error('Use 3 to 40 letters, digits and hyphens, without a hyphen first.');
    const claim = await writeFinal(address, { command: 'take', owner, value: id });
    if (claim?.owner !== owner || claim.value !== id) throw new Error(`The address “${address}” is taken.`);
  }
  for (const old of former) if (old !== address) await writeFinal(old, { command: 'release', owner });
}
