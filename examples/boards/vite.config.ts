import { configOf } from '../web/build.ts';

export default configOf(import.meta.dirname, 8610, { 'dnd-kit': /node_modules[\\/]@dnd-kit[\\/]/ });
