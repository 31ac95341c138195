import type { SharedDocument } from '../client/entities.js';
import type { EdgeClient } from '../client/index.js';
import type { ClaimQuery, ClaimView, DocumentView, TypedClient, TypedDocument, TypedQuery } from '../client/typed.js';
import type { Code, CodedError, JsonObject, Peer, Query, Row } from '../client/types.js';

/**
 * Types all hooks with the documents of the application's client:
 *
 * ```ts
 * declare module '@converge/edge/react' {
 *   interface Register { client: typeof client }
 * }
 * ```
 */
// biome-ignore lint/suspicious/noEmptyInterface: applications add to it
export interface Register {}

/** The registered client's type, or `EdgeClient` if none is registered. */
export type Client = Register extends { client: infer C } ? C : EdgeClient;

type Documents = Client extends EdgeClient ? never : Client extends TypedClient<infer D> ? D : never;
type IfTyped<Typed, Untyped> = [Documents] extends [never] ? Untyped : Typed;
type FieldsOf<N> = Documents[N & keyof Documents];

export type TypeName = IfTyped<keyof Documents & string, string>;
export type QueryOf<N> = IfTyped<TypedQuery<N, FieldsOf<N>>, Query>;
export type QueryOfClaims = IfTyped<ClaimQuery<Documents>, never>;
export type DocumentOf<N> = IfTyped<
  [view: DocumentView<FieldsOf<N>>, handle: TypedDocument<FieldsOf<N>>],
  [view: Row<JsonObject>, handle: SharedDocument]
>;

export interface QueryResult<N> {
  rows: readonly IfTyped<DocumentView<FieldsOf<N>>, Row>[];
  /** False while the first load of the query's subscription is unfinished, so that rows may be missing. */
  isComplete: boolean;
}

export interface ClaimsResult extends Omit<QueryResult<never>, 'rows'> {
  rows: readonly ClaimView[];
}

export interface Presence {
  /** The other members of the room. Empty while offline. */
  peers: readonly Peer[];
  /** `not-allowed` if the user may not join the room. */
  code?: Code;
}

/** The state of an attachment. With `waiting`, it is unavailable for now, and the download is retried. */
export type FileState =
  | { status: 'ready'; blob: Blob; url: string; error?: undefined }
  | { status: 'waiting' | 'failed'; blob?: undefined; url?: undefined; error: CodedError }
  | { status: 'none' | 'loading'; blob?: undefined; url?: undefined; error?: undefined };
