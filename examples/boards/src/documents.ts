// The fields of the documents. These schemas type the client and check writes on the device; nodes enforce the JSON
// Schemas next to node.conf.
import * as v from 'valibot';

export const COLUMNS = { todo: 'To do', doing: 'In progress', done: 'Done' } as const;
export const COLUMN_IDS = ['todo', 'doing', 'done'] as const;
export const ROLES = { editor: 'Can edit', viewer: 'Can view' } as const;

const title = v.pipe(v.string(), v.nonEmpty('Enter a title.'), v.maxLength(80, 'Use at most 80 characters.'));

export const Board = v.object({ owner: v.string(), title, public: v.optional(v.boolean()) });

export const Card = v.object({
  board: v.string(),
  column: v.picklist(COLUMN_IDS),
  rank: v.string(),
  title,
});

export const Comment = v.object({
  card: v.string(),
  author: v.string(),
  text: v.pipe(v.string(), v.nonEmpty('Write a comment.'), v.maxLength(2000, 'Use at most 2,000 characters.')),
  at: v.string(),
});

export const Invitation = v.object({
  board: v.string(),
  /** A copy of the board's title, because the addressee cannot read the board yet. */
  title,
  email: v.pipe(v.string(), v.email('Enter an e-mail address.'), v.maxLength(200, 'This address is too long.')),
  role: v.picklist(['editor', 'viewer']),
  expires: v.string(),
  user: v.optional(v.string()),
});

type Stored<S extends v.GenericSchema> = v.InferInput<S> & { id: string };
export type Board = Stored<typeof Board>;
export type Card = Stored<typeof Card>;
export type Comment = Stored<typeof Comment>;
export type Invitation = Stored<typeof Invitation>;
export type ColumnId = Card['column'];

/** Turns views into plain objects. Views have optional fields, but the nodes' schemas require these. */
export const flatten = <T extends { id: string }>(rows: readonly { id: string; value: { fields: Partial<T> } }[]) =>
  rows.map(({ id, value }) => ({ ...value.fields, id }) as T);
