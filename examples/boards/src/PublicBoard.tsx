// The page behind a public link. It needs neither a token nor the client.
import { useEffect, useState } from 'react';
import { NODE_URL } from '../../web/demo';
import { Brand, Empty, Icon } from '../../web/ui';
import { Column } from './Column';
import { type Layout, layoutOf } from './cards';
import { type Board, type Card, COLUMN_IDS } from './documents';

const POLL_INTERVAL = 5000;

/** The node derives `text` from the card's description. */
type Entity<T> = { id: string; state: { fields: T }; text?: string };
type PublicCard = Card & { text?: string };
type Content = { title: string; layout: Layout<PublicCard> } | 'private';

/** Returns nothing for a 404. The browser revalidates its cached response, so unchanged content is not sent again. */
async function read<T>(path: string) {
  const response = await fetch(`${NODE_URL}/v1/public/${path}`);
  if (response.status === 404) return undefined;
  if (!response.ok) throw new Error(`The node returned ${response.status}.`);
  return (await response.json()) as T;
}

async function load(id: string): Promise<Content> {
  const path = `board/${encodeURIComponent(id)}`;
  const board = await read<Entity<Board>>(path);
  if (!board) return 'private';
  const cards: PublicCard[] = [];
  for (let after: string | null = ''; after !== null;) {
    const query = new URLSearchParams({ child: 'card', limit: '1000', ...(after && { after }) });
    const page: { entities: Entity<Card>[]; next: string | null } | undefined = await read(`${path}/children?${query}`);
    if (!page) return 'private';
    cards.push(...page.entities.map(({ id, state, text }) => ({ ...state.fields, id, text })));
    after = page.next;
  }
  // Pages are sorted by id and sorting is stable, so equal ranks have the same order as on devices.
  cards.sort((a, b) => Number(a.rank > b.rank) - Number(a.rank < b.rank));
  return { title: board.state.fields.title, layout: layoutOf(cards) };
}

function usePublicBoard(id: string) {
  const [content, setContent] = useState<Content>();
  const [isStale, setStale] = useState(false);
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout>;
    let isMounted = true;
    async function poll() {
      const loaded = await load(id).catch(() => undefined);
      if (!isMounted) return;
      setStale(!loaded);
      if (loaded) setContent(loaded);
      // Requests that find nothing have a low limit, beyond which the node refuses all links of this address.
      if (loaded !== 'private') timer = setTimeout(poll, POLL_INTERVAL);
    }
    poll();
    return () => {
      isMounted = false;
      clearTimeout(timer);
    };
  }, [id]);
  return { content, isStale };
}

export function PublicBoard({ id }: { id: string }) {
  const { content, isStale } = usePublicBoard(id);
  return (
    <div className="public">
      <header>
        <Brand />
        <span>
          <Icon name="globe" />
          {isStale ? 'No connection; retrying' : 'Public, read-only'}
        </span>
      </header>
      <main className="board">
        {content === 'private' ? (
          <Empty title="This link does not work">The board does not exist, or is no longer public.</Empty>
        ) : !content ? (
          <Empty title="Loading the board" />
        ) : (
          <>
            <div className="heading">
              <h1>{content.title}</h1>
            </div>
            {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll it */}
            <div className="columns" tabIndex={0}>
              {COLUMN_IDS.map((column) => (
                <Column key={column} column={column} count={content.layout[column].length}>
                  <ul>
                    {content.layout[column].map((card) => (
                      <li className="tile" key={card.id}>
                        <strong>{card.title}</strong>
                        {card.text && <p className="summary">{card.text}</p>}
                      </li>
                    ))}
                  </ul>
                </Column>
              ))}
            </div>
          </>
        )}
      </main>
    </div>
  );
}
