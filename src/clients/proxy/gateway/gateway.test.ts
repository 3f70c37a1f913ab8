import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { MemoryStream } from '../../../../tests/support/fixtures/transport/memory-stream.ts';
import type { ByteStream } from '../../../base/platform/index.ts';
import { Gateway } from './gateway.ts';
import type { Target } from './targets.ts';

const RETRY_MS = 1000;
const target = (host: string): Target => ({ host, port: 2379, priority: 0, weight: 0 });

/** A gateway before members of which some are down; each connection to a member leaves the member's end in `members`. */
class Scene {
  readonly clock = new ManualClock();
  readonly down = new Set<string>();
  readonly members: { readonly host: string; readonly own: MemoryStream; readonly end: MemoryStream }[] = [];
  readonly lines: string[] = [];
  readonly gateway = new Gateway(
    { targets: [target('a'), target('b')], retryMs: RETRY_MS },
    {
      clock: this.clock,
      random: { float: () => 0, bytes: (length) => new Uint8Array(length) },
      log: { log: (_level, message, fields) => this.lines.push(`${message} ${String(fields?.['address'])}`) },
      connect: async ({ host }): Promise<ByteStream> => {
        if (this.down.has(host)) throw new Error('refused');
        const [own, end] = MemoryStream.pair();
        this.members.push({ host, own, end });
        return own;
      },
    },
  );

  /** The client's end of a connection that the gateway was given. */
  async connect(): Promise<MemoryStream> {
    const [client, accepted] = MemoryStream.pair();
    await this.gateway.serve(accepted);
    this.pairs.push([client, accepted]);
    return client;
  }

  readonly pairs: [MemoryStream, MemoryStream][] = [];
}

test('bytes pass in both directions, and closing one side closes the other', async () => {
  const scene = new Scene();
  const client = await scene.connect();
  const accepted = scene.pairs[0]![1];
  const { own, end: member } = scene.members[0]!;
  const heard: string[] = [];
  const listen = (name: string) => ({
    onData: (bytes: Uint8Array) => void heard.push(`${name} ${Buffer.from(bytes)}`),
    onDrain: () => {},
    onClose: () => void heard.push(`${name} closed`),
  });
  client.handlers = listen('client');
  member.handlers = listen('member');
  client.write(Buffer.from('question'));
  client.deliver();
  own.deliver();
  assert.equal(scene.gateway.connectionCount, 1);
  member.write(Buffer.from('answer'));
  member.deliver();
  accepted.deliver();
  assert.deepEqual(heard, ['member question', 'client answer']);
  client.destroy();
  own.deliver();
  assert.deepEqual(heard.slice(2), ['client closed', 'member closed']);
  assert.equal(scene.gateway.connectionCount, 0);
});

test('a member that is down is passed over, and looked for again', async () => {
  const scene = new Scene();
  scene.down.add('a');
  for (let i = 0; i < 3; i++) await scene.connect();
  assert.deepEqual(
    scene.members.map(({ host }) => host),
    ['b', 'b', 'b'],
  );
  assert.deepEqual(scene.lines, ['deactivated endpoint a:2379']);
  scene.down.clear();
  scene.clock.advance(RETRY_MS);
  await new Promise((resolve) => setImmediate(resolve));
  assert.deepEqual(scene.lines.slice(1), ['activated a:2379']);
  assert.equal(scene.clock.timerCount, 0);
});

test('without any member the client is hung up on, and the next one finds those that are back', async () => {
  const scene = new Scene();
  scene.down.add('a').add('b');
  const client = await scene.connect();
  assert.equal(client.closed, true);
  scene.down.clear();
  assert.equal((await scene.connect()).closed, false);
});
