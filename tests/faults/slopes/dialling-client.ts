/** A program that uses a checkout's `quoin/client`. For each message it connects, reads and closes, and sends back the outcome. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const [checkout, endpoint, caFile, certFile, keyFile] = process.argv.slice(2);
const { connect }: typeof import('../../../src/programs/exports/client.ts') = await import(
  pathToFileURL(join(checkout, 'dist/package/client.js')).href
);

process.on('message', async () => {
  const client = connect(endpoint, { tls: { caFile, certFile, keyFile } });
  const outcome = await client.get('key').then(() => 'served', String);
  await client.close();
  process.send!(outcome);
});
process.on('disconnect', () => process.exit());
