// The types of `EdgeClient.open<Documents>()`. They have no code.
import type { Entity, SharedDocument, SharedList, SharedText, SharedValue } from './entities.js';
import type { EdgeClient } from './index.js';
import type {
  Condition,
  DocumentState,
  Edit,
  Filter,
  Json,
  JsonObject,
  Query,
  Scalar,
  SortKey,
  View,
  Write,
} from './types.js';

/** A deeply read-only value. Views are frozen. */
export type Frozen<T> = T extends Scalar | undefined ? T : { readonly [K in keyof T]: Frozen<T[K]> };

/** The dot-separated paths into an object, up to five levels deep. Paths do not descend into arrays. */
export type Path<T, Depth extends unknown[] = []> = T extends readonly unknown[] | Scalar | undefined
  ? never
  : Depth['length'] extends 5
    ? string
    : { [K in keyof T & string]-?: K | `${K}.${Path<T[K], [...Depth, K]>}` }[keyof T & string];

export type DocumentView<F> = Frozen<View<DocumentState<F>>>;

export interface TypedQuery<N, F> extends Omit<Query, 'type' | 'where' | 'orderBy'> {
  type: N;
  where?: { [P in `fields.${Path<F>}`]?: Condition };
  orderBy?: SortKey<`fields.${Path<F>}`> | readonly SortKey<`fields.${Path<F>}`>[];
}

/** The state of a claim. A free claim has neither member. */
export interface ClaimState {
  owner?: string;
  value?: string;
}

export type ClaimView = Frozen<View<ClaimState>>;

/** A document type of the same name replaces the built-in type. */
type ClaimName<Documents> = Exclude<'claim', keyof Documents>;

export interface ClaimQuery<Documents> extends Omit<Query, 'type' | 'where' | 'orderBy'> {
  type: ClaimName<Documents>;
  where?: { [P in keyof ClaimState]?: Condition };
  orderBy?: SortKey<keyof ClaimState> | readonly SortKey<keyof ClaimState>[];
}

/** A filter for a document type, or for a built-in type. */
export type TypedFilter<Documents> =
  | (Filter & { type: 'counter' | 'cart' | 'value' | 'text' | 'list' })
  | (Filter & { type: ClaimName<Documents> | Exclude<'ydoc' | 'escrow', keyof Documents> })
  | {
      [N in keyof Documents]: Omit<Filter, 'type' | 'where'> & {
        type: N;
        where?: { [P in `fields.${Path<Documents[N]>}`]?: Scalar | Scalar[] };
      };
    }[keyof Documents];

export interface TypedDocument<F>
  extends Omit<SharedDocument<F & JsonObject>, 'after' | 'view' | 'watch' | 'patch' | 'replace' | 'edit' | 'update'> {
  after(write: Write): TypedDocument<F>;
  view(): DocumentView<F>;
  watch(listener: (view: DocumentView<F>) => void): () => void;
  patch(fields: { [N in keyof F]?: Frozen<F[N]> | null }): Promise<Write>;
  replace(fields: Frozen<F>): Promise<Write>;
  edit(...edits: (Omit<Edit, 'path'> & { path: Path<F> | string[] })[]): Promise<Write>;
  update(change: (draft: Partial<F>) => void): Promise<Write | undefined>;
}

type Returning<M, R> = M extends (...args: infer A) => unknown ? (...args: A) => R : never;

/** A handle whose commands become parts of a batch. Only the batch has a result. */
export type InBatch<H> = {
  [K in keyof H]: K extends 'after'
    ? (write: Write) => InBatch<H>
    : K extends 'update' | 'detach'
      ? Returning<H[K], Promise<unknown>>
      : K extends 'write' | 'patch' | 'replace' | 'edit' | 'delete' | 'restore' | 'do' | 'splice' | 'push'
        ? Returning<H[K], void>
        : H[K];
};

/** The argument of the function that builds a batch. It has the same handles as the client. */
export interface Batch {
  entity<T = Json>(type: string, id: string): InBatch<Entity<T>>;
  document<F extends JsonObject = JsonObject>(type: string, id: string): InBatch<SharedDocument<F>>;
  value(id: string): InBatch<SharedValue>;
  text(id: string): InBatch<SharedText>;
  list<E = Json>(id: string): InBatch<SharedList<E>>;
}

export interface TypedBatch<Documents> extends Omit<Batch, 'document'> {
  document<N extends keyof Documents>(type: N, id: string): InBatch<TypedDocument<Documents[N]>>;
}

type QueryMethod = 'query' | 'watch' | 'count' | 'find' | 'findCount' | 'isComplete';

/** A client that is typed with the names and fields of its document types. */
export interface TypedClient<Documents>
  extends Omit<EdgeClient, 'batch' | 'document' | 'want' | 'leave' | QueryMethod> {
  document<N extends keyof Documents>(type: N, id: string): TypedDocument<Documents[N]>;
  batch(build: (batch: TypedBatch<Documents>) => unknown): Promise<Write>;
  query(query: ClaimQuery<Documents>): readonly ClaimView[];
  query<N extends keyof Documents>(query: TypedQuery<N, Documents[N]>): readonly DocumentView<Documents[N]>[];
  count(query: ClaimQuery<Documents>): number;
  count<N extends keyof Documents>(query: TypedQuery<N, Documents[N]>): number;
  find(query: ClaimQuery<Documents>): Promise<ClaimView[]>;
  find<N extends keyof Documents>(query: TypedQuery<N, Documents[N]>): Promise<DocumentView<Documents[N]>[]>;
  findCount(query: ClaimQuery<Documents>): Promise<number>;
  findCount<N extends keyof Documents>(query: TypedQuery<N, Documents[N]>): Promise<number>;
  isComplete(query: ClaimQuery<Documents>): boolean;
  isComplete<N extends keyof Documents>(query: TypedQuery<N, Documents[N]>): boolean;
  watch(query: ClaimQuery<Documents>, listener: (views: ClaimView[]) => void): () => void;
  watch<N extends keyof Documents>(
    query: TypedQuery<N, Documents[N]>,
    listener: (views: DocumentView<Documents[N]>[]) => void,
  ): () => void;
  want(filter: TypedFilter<Documents>): Promise<void>;
  leave(filter: TypedFilter<Documents>): Promise<void>;
}

interface Validation {
  readonly issues?:
    | readonly {
        readonly message: string;
        readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
      }[]
    | undefined;
  readonly value?: unknown;
}

/** A validator that implements Standard Schema, such as one of Zod, Valibot or ArkType. */
export interface StandardSchema<Input = unknown> {
  readonly '~standard': {
    readonly validate: (value: unknown) => Validation | Promise<Validation>;
    readonly types?: { readonly input: Input } | undefined;
  };
}

/** The schema of each document type, or null for a type that is not validated. */
export type Schemas = Record<string, StandardSchema | null>;

/** The fields of each document type. These are the input types, because documents are stored as they were written. */
export type DocumentsOf<S extends Schemas> = {
  -readonly [N in keyof S]: S[N] extends StandardSchema<infer Input extends object> ? Input : JsonObject;
};

export type Opened<Documents> = [Documents] extends [never] ? EdgeClient : TypedClient<Documents>;
