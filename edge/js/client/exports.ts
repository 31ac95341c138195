// The types of the package's main entry point.
export type { FileBytes, FileEvent, FileRef, FileUpload } from './files-types.js';
export * from './index.js';
export type * from './typed.js';
export type {
  Cipher,
  Code,
  CodedError,
  Command,
  Condition,
  DocumentState,
  Edit,
  Events,
  Filter,
  ListState,
  Model,
  Options,
  Peer,
  Phase,
  Platform,
  Query,
  Row,
  SetAside,
  Settings,
  SortKey,
  Splice,
  Status,
  SyncResult,
  TextState,
  Traffic,
  ValueState,
  View,
  Write,
} from './types.js';
