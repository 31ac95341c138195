// The types of the entry point `@converge/edge/react`.
export * from './index.js';
export type * from './types.js';
