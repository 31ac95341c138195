import { useGroups, useQuery } from '@converge/edge/react';
import { use } from 'react';
import { UserContext } from '../../web/demo';
import { useAddresses } from './addresses';
import { type Board, flatten } from './documents';

/** A board with what its user may do. That only decides which controls are enabled: nodes enforce the rules. */
export type OpenBoard = Board & { isOwner: boolean; mayEdit: boolean; addresses: string[] };

/** Returns the boards on this device. */
export function useBoards() {
  const user = use(UserContext);
  const groups = useGroups();
  const addressesOf = useAddresses();
  const { rows, isComplete } = useQuery({ type: 'board', orderBy: 'fields.title', locale: 'en' });
  const boards = flatten<Board>(rows).map((board): OpenBoard => {
    // A board that was created offline grants its groups only after it has synced.
    const isOwner = board.owner === user;
    const mayEdit = isOwner || groups.includes(`editor:${board.id}`);
    return { ...board, isOwner, mayEdit, addresses: addressesOf(board) };
  });
  return { boards, isComplete };
}
