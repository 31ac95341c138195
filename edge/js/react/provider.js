/** @import { Context, ReactElement, ReactNode } from 'react' */
/** @import { EdgeClient } from '../client/index.js' */
/** @import { Client } from './types.js' */
import { createContext, createElement, useContext } from 'react';
import { demand } from '../client/errors.js';

/** @type {Context<unknown>} */
const ClientContext = createContext(/** @type {unknown} */ (undefined));

/**
 * Makes a client available to the hooks. The application opens and closes the client.
 * @param {{ client: Client, children?: ReactNode }} props @returns {ReactElement}
 */
export function ConvergeProvider({ client, children }) {
  demand(typeof client?.watch === 'function', 'ConvergeProvider requires a client; pass await EdgeClient.open(...)');
  return createElement(ClientContext.Provider, { value: client }, children);
}

/** Returns the client of the nearest `ConvergeProvider`. @returns {Client} */
export function useClient() {
  const client = useContext(ClientContext);
  demand(client, 'no client found; render the component inside a ConvergeProvider');
  return /** @type {Client} */ (client);
}

/** The hooks are written against the untyped client, whichever type the application registers. */
export const useEdgeClient = () => /** @type {EdgeClient} */ (/** @type {unknown} */ (useClient()));
