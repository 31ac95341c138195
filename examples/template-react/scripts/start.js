// Runs Converge and the development server until Ctrl-C.
import { createServer } from 'vite';
import { PORT, startCluster } from './cluster.js';

try {
  const { node, signIn, stop } = await startCluster(PORT + 1);
  process.once('SIGINT', () => stop().then(() => process.exit()));
  const vite = await createServer({
    clearScreen: false,
    server: {
      host: '127.0.0.1',
      port: PORT,
      strictPort: true,
      proxy: { '/v1/': { target: node, ws: true }, '/token/': { target: signIn } },
      watch: { ignored: [`${process.cwd()}/data/**`] },
    },
  });
  await vite.listen().catch(({ message }) => {
    throw new Error(`${message}. To use other ports, set PORT.`);
  });
  console.log(`\nOpen http://127.0.0.1:${PORT} in two windows, and sign in as ann and as bob.`);
} catch (error) {
  console.error(error.message);
  process.exit(1);
}
