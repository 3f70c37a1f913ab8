/**
 * Sends a connection header blocks that are as large, as repetitive or as broken as they can be. A valid block must decode to
 * the fields that it was made from.
 */
import assert from 'node:assert/strict';
import type { Prng } from '../../../src/base/stdx/index.ts';
import { HpackDecoder } from '../../../src/rpc/transport/http2/hpack-decoder.ts';
import { HEADER_BLOCK_BYTES_MAX } from '../../../src/rpc/transport/http2/limits.ts';
import { headerFrames, REQUEST_FIELDS } from '../../support/fixtures/transport/raw-peer.ts';
import { ServerFixture } from '../../support/fixtures/transport/server-fixture.ts';
import type { Cost } from './cost.ts';
import { anySize, damaged, piecesOf, times } from './inputs.ts';

type Field = readonly [string, string];

const NAMES = [
  ...REQUEST_FIELDS.map(([name]) => name),
  'x-bin',
  'token',
  'grpc-timeout',
  'grpc-encoding',
  'client-api-version',
];
const PARTS = ['a', 'AAAA', '0', '%', ' ', '\0', '\xff', '/', 'application/grpc+', 'gzip', '1S', '='];
const SENT_BYTES_MAX = 300_000;
/** The first entry of the dynamic table, as a field and as the name of one with an empty value. */
const REFERENCES = [Buffer.of(0xbe), Buffer.of(0x0f, 0x2f, 0), Buffer.of(0x7e, 0), Buffer.of(0x96)];

function anyText(prng: Prng): string {
  const part = prng.pick(PARTS);
  return part.repeat(
    prng.pick([anySize(prng, 20), anySize(prng, 20), anySize(prng, 70_000), 1900, 3900]) / part.length,
  );
}

function anyFields(prng: Prng): Field[] {
  const own = REQUEST_FIELDS.map(([name, value]): Field => [name, prng.chance(0.05) ? anyText(prng) : value]);
  const more = times(
    prng.below(4),
    (): Field => [prng.chance(0.7) ? prng.pick(NAMES) : anyText(prng), anyText(prng)],
  );
  return [
    ...own,
    ...more,
    ...times(prng.chance(0.1) ? anySize(prng, 2000) : 0, (n): Field => [`h${n}`, 'xy']),
  ];
}

export function fuzzHpack(prng: Prng, cost: Cost): void {
  const fixture = new ServerFixture().open();
  const decoder = new HpackDecoder();
  const frames: Uint8Array[] = [];
  let isInStep = true;
  for (let n = prng.between(1, 4), id = 1; n > 0; n--) {
    const fields = anyFields(prng);
    let block: Buffer = Buffer.from(fixture.peer.block(fields));
    if (isInStep && block.length <= HEADER_BLOCK_BYTES_MAX) {
      assert(cost.step(() => decoder.decode(block, 0, block.length)));
      if (!decoder.overflowed)
        assert.deepEqual(
          decoder.fields.map(({ name, value }) => [name, value]),
          fields,
        );
    } else isInStep = false;
    if (prng.chance(0.5)) {
      // The same fields again are references to the table.
      frames.push(headerFrames(id, block));
      id += 2;
      block = Buffer.from(fixture.peer.block(fields));
      isInStep &&= decoder.decode(block, 0, block.length);
    }
    if (prng.chance(0.3)) {
      const reference = prng.pick(REFERENCES);
      block = Buffer.concat([block, Buffer.alloc(reference.length * anySize(prng, 40_000), reference)]);
    }
    if (prng.chance(0.2))
      block = damaged(prng, block, ['\x3f\xe1\x1f', '\x20', '\xff\xff\xff\xff\x7f', '\x80']);
    for (
      let copies = anySize(prng, 5000);
      copies > 0 && cost.inputBytes < SENT_BYTES_MAX;
      copies--, id += 2
    ) {
      frames.push(headerFrames(id, block, prng.chance(0.1)));
      cost.inputBytes += frames.at(-1)!.length;
    }
  }
  for (const piece of piecesOf(prng, Buffer.concat(frames))) {
    cost.step(() => fixture.sendUnread(piece));
    fixture.serverEnd.take();
  }
  fixture.breakConnection();
  while (fixture.clock.runDeferred());
  assert.equal(fixture.server.streamCount, 0);
}
