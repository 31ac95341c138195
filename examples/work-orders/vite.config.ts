import { configOf } from '../web/build.ts';

export default configOf(import.meta.dirname, 8600, { codemirror: /node_modules[\\/]@codemirror[\\/]/ });
