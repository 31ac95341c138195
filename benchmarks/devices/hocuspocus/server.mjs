// Hocuspocus with its default settings and SQLite. Arguments: the port and the database file.
import { SQLite } from '@hocuspocus/extension-sqlite';
import { Server } from '@hocuspocus/server';

await new Server({
  address: '127.0.0.1',
  port: Number(process.argv[2]),
  extensions: [new SQLite({ database: process.argv[3] })],
  async onAuthenticate({ token, documentName }) {
    if (!token.startsWith(`${documentName}-`)) throw new Error(`${token} is not in ${documentName}`);
  },
}).listen();
