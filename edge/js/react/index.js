// React hooks. None of them suspends or waits for the network.
export { useFile } from './file.js';
export { useDocument, useGroups, useLostWork, usePresence, useQuery, useQueue, useStatus } from './hooks.js';
export { ConvergeProvider, useClient } from './provider.js';
