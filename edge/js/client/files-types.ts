import type { Content, FileUpload, Named } from './types.js';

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
