import assert from 'node:assert/strict';
import { test } from 'node:test';
import { differenceOfUrls } from './peer-urls.ts';

test('two spellings of an address are one peer URL', async () => {
  const compare = (host: string) =>
    differenceOfUrls(['http://[fd00::1]:1'], [`http://[${host}]:1`], undefined);
  assert.equal(await compare('FD00:0:0:0:0:0:0:0001'), undefined);
  assert.equal(await compare('fd00::2'), 'resolved urls: "http://[fd00::1]:1" != "http://[fd00::2]:1"');
});
