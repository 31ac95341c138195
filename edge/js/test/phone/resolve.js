// Makes later imports of Expo and React Native resolve to `native-modules.js`.
import { register } from 'node:module';
import { isMainThread } from 'node:worker_threads';

/** @type {import('node:module').ResolveHook} */
export const resolve = (name, context, next) =>
  next(/^(expo-|react-native$)/.test(name) ? new URL('native-modules.js', import.meta.url).href : name, context);

// Node.js loads this file again, in the thread for hooks.
if (isMainThread) register(import.meta.url);
