import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AutopilotConfig } from './autopilot.ts';
import { readServerConfig } from './server-config.ts';

function read(line: string): AutopilotConfig | undefined {
  const command = readServerConfig(line.split(' '), {});
  assert.ok(command.kind === 'run');
  return command.config.autopilot;
}

const LISTED =
  '--name=a --initial-advertise-peer-urls=http://a:1 --initial-cluster=b=http://b:1,a=http://a:1';
const POD =
  '--autopilot --name=db-1 --initial-advertise-peer-urls=https://db-1.db.svc:7 --autopilot-dns=db.svc';

test('the autopilot is off by default, and takes its members from the initial cluster in their order', () => {
  assert.equal(read(LISTED), undefined);
  const { candidates, size } = read(`--autopilot ${LISTED}`)!;
  assert.deepEqual([[...candidates.keys()], size], [['b', 'a'], undefined]);
});

test('a DNS name and a size yield numbered members with the scheme and port of this one', () => {
  const { candidates, size } = read(`${POD} --autopilot-size=3`)!;
  assert.equal(size, 3);
  assert.deepEqual(
    [...candidates].slice(0, 3),
    [0, 1, 2].map((i) => [`db-${i}`, [`https://db-${i}.db.svc:7`]]),
  );
});

test('settings that the autopilot cannot follow are refused', () => {
  const cases: [string, RegExp][] = [
    ['--autopilot-size=3', /--autopilot-size needs --autopilot/],
    [POD, /needs --autopilot-size or --autopilot-size-file/],
    [`${POD} --autopilot-size=0`, /must be from 1 to 15/],
    [`${POD} --autopilot-size=3 --autopilot-size-file=x`, /cannot both be set/],
    [`${POD} --autopilot-size-file=no-such-file`, /--autopilot-size-file: ENOENT/],
    [`${POD} --autopilot-size=3 --name=db`, /needs a --name from NAME-0/],
    [`${POD} --autopilot-size=3 --name=db-2`, /must be https:\/\/db-2.db.svc:7 /],
    [`${POD} --initial-cluster=a=http://a:1`, /cannot both be set/],
    [`--autopilot ${LISTED} --autopilot-size=3`, /must be from 1 to 2/],
    [`--autopilot ${LISTED},c=http://b:1`, /duplicate URL/],
    ['--autopilot --discovery-srv=example.com', /does not work with discovery/],
  ];
  for (const [line, message] of cases) assert.throws(() => read(line), message, line);
});
