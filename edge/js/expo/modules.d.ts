// This package is built without Expo. `examples/expo/check.js` checks `index.js` against the real declarations.
declare module 'expo-crypto';
declare module 'expo-network';
declare module 'expo-sqlite';
declare module 'react-native';
