import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readCommandLine, type Settings } from './command-line.ts';
import { GATEWAY } from './gateway-command.ts';
import { GRPC_PROXY } from './grpc-proxy-command.ts';

test('flags may stand on either side of "start", but do not replace it', () => {
  for (const command of [GATEWAY, GRPC_PROXY]) {
    const line = '--endpoints=a:1 --discovery-srv start --insecure-discovery start --endpoints b:1';
    const settings = readCommandLine(command, line.split(' ')) as Settings;
    assert.deepEqual(
      [settings.list('endpoints'), settings.text('discovery-srv'), settings.isOn('insecure-discovery')],
      [['a:1', 'b:1'], 'start', true],
    );
    assert.throws(() => readCommandLine(command, ['--endpoints=a:1']), /needs the command "start"/);
    assert.throws(() => readCommandLine(command, ['--nothing', 'start']), /unknown flag: --nothing/);
  }
});
