import type { Code, Named } from './types.js';

/** A reference to an attached file. It is ordinary data, and is valid only in the entity to which it was attached. */
export type FileRef = {
  id: string;
  /** The SHA-256 of the stored bytes. */
  $file: string;
  /** The number of stored bytes, which is 28 more than the original if the file is encrypted. */
  size: number;
  /** The media type that the author gave. */
  type: string;
  name?: string;
  /** The key of a file in a sealed field. */
  key?: string;
};

/** A file to attach where there is no `Blob`, as in React Native. */
export interface FileBytes {
  bytes: Uint8Array;
  /** The media type; `application/octet-stream` by default. */
  type?: string;
  name?: string;
}

/** The part of a `Blob` that the client needs of a stored file. */
export interface Content {
  readonly size: number;
  slice(start: number, end: number): Content;
  arrayBuffer(): Promise<ArrayBuffer>;
}

/** A file that this device has to deliver, and that a majority of the nodes does not have yet. */
export interface FileUpload extends Named {
  /** The `$file` of the reference. */
  hash: string;
}

/** The progress of an upload. */
export interface FileEvent extends FileUpload {
  size: number;
  /** The number of bytes that the gateway has. */
  sent: number;
  /**
   * `sent`: one node has the file. `safe`: a majority has it. `failed`: the device keeps the file and will retry.
   * `dropped`: the reference was removed, the upload or its refused write was dropped, or the entity was erased.
   */
  status: 'sending' | 'sent' | 'safe' | 'failed' | 'dropped';
  code?: Code;
  error?: string;
}

/** The row of a reference that was written without its content. It becomes a `FileRow` once the device has that. */
export interface CopyRow extends FileUpload {
  blob?: undefined;
  isUnsent: true;
  used: number;
}

/** A file in the local database. */
export interface FileRow extends Named {
  hash: string;
  blob: Content;
  /** True until a majority of the nodes has the file. */
  isUnsent: boolean;
  /** The time of the last use, to the hour. */
  used: number;
}
