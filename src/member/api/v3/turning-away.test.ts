/** Prints what each call gets from a member that cannot serve, and compares that with `turning-away.table.txt`. */
import { test } from 'node:test';
import { NOBODY } from '../../../raft/index.ts';
import { type MethodHandler, Status, type StreamCall } from '../../../rpc/transport/index.ts';
import { Reason, type Refusal } from '../../../rpc/wire/index.ts';
import { LeaderContact, type LeaderContactParts } from '../../server/away/leader-contact.ts';
import { TurningAway, type TurningAwayParts } from '../../server/away/turning-away.ts';
import { whenTokenKnown } from './auth/credentials.ts';
import { type ApiContext, admit, refuse } from './context.ts';
import { KEEP_ALIVE, OBSERVE, type OpenEndedCalls, WATCH } from './open-ended-calls.ts';
import { endCallsWhenTurningAway, isTurnedAway, turningAway } from './turning-away.ts';
import { hungLoadRefusal, refuseForHungDisk } from './wait-for-disk.ts';

const LEGEND = `What a call gets from a member that cannot serve. The election timeout is 1 s.

-          The call goes on. It is served if the member can do so, and otherwise waits as in etcd. A row of these is left out.
away N     UNAVAILABLE, "${Reason.DISK_STALLED.message}", after N ms. With *, the stream is marked as unprocessed.
           With !, the client is also kept from connecting for a moment. For a renewal, that needs a token which is new here.
no leader  UNAVAILABLE, "${Reason.NO_LEADER.message}", at once.
learner    "${Reason.NOT_FOR_LEARNER.message}", at once.
goaway     The client is asked to connect again.
+leader    The call requires a leader. A call has no deadline unless its row gives one.
`;

interface State {
  /** Without this, the member has a leader. */
  readonly silentMs?: number;
  readonly isStalled?: boolean;
  readonly expectsLeader?: boolean;
  readonly isMixed?: boolean;
  readonly isLearner?: boolean;
  readonly waitsForTimeouts?: boolean;
}

const STATES: Record<string, State> = {
  'A healthy member': {},
  'An early election has begun': { silentMs: 100, expectsLeader: true },
  'No leader, 1.9 s after the last contact': { silentMs: 1900 },
  'No leader, after 1.9 s, beside etcd': { silentMs: 1900, isMixed: true },
  'Cut off, after 2 s': { silentMs: 2000 },
  'Cut off, after 3.9 s, beside etcd': { silentMs: 3900, isMixed: true },
  'Cut off, after 4 s': { silentMs: 4000 },
  'Cut off, after 30 s, beside etcd': { silentMs: 30_000, isMixed: true },
  'Cut off, after 100 s, as a learner': { silentMs: 100_000, isLearner: true },
  'No leader, after 30 s, at a member that waits for timeouts': { silentMs: 30_000, waitsForTimeouts: true },
  'A stalled disk': { isStalled: true },
  'A stalled disk and no leader, after 1.9 s': { isStalled: true, silentMs: 1900 },
  'A stalled disk and cut off, after 2 s, beside etcd': { isStalled: true, silentMs: 2000, isMixed: true },
  'A stalled disk and cut off, after 30 s': { isStalled: true, silentMs: 30_000 },
};

const GO = { 'user-agent': 'grpc-go/1.71.0', 'client-api-version': '3.6.0' };
const CLIENTS: Record<string, Record<string, string>> = {
  Quoin: { 'user-agent': 'app quoin', token: 't' },
  Go: GO,
  'Go, login': { ...GO, token: 't' },
  jetcd: { 'user-agent': 'grpc-java-netty/1.70.0', token: 't' },
  other: { 'user-agent': 'grpc-python/1.70.0', token: 't' },
};

const PATHS = {
  write: '/etcdserverpb.KV/Put',
  read: '/etcdserverpb.KV/Range',
  grant: '/etcdserverpb.Lease/LeaseGrant',
  login: '/etcdserverpb.Auth/Authenticate',
  lock: '/v3lockpb.Lock/Lock',
  watch: WATCH,
  renewal: KEEP_ALIVE,
  observer: OBSERVE,
};
type Name = keyof typeof PATHS;
const STREAMS: Name[] = ['watch', 'renewal', 'observer'];

/** A healthy member, which `fail` brings into the state. */
function setUp(state: State) {
  const node = { role: 'follower', leader: 2n };
  const time = { now: 0, timers: [] as [number, () => void][] };
  const calls = { open: [] as StreamCall[], reading: [] as StreamCall[], queued: [] as StreamCall[] };
  const refusals = { note() {} };
  const contact = new LeaderContact({ heartbeatMs: 100, electionMs: 1000, ...state }, {
    ...{ node, machine: { confState: { voters: [1n, 2n, 3n] } }, sleptTicks: () => 0 },
  } as unknown as LeaderContactParts);
  const end = (call: StreamCall, refusal: Refusal | undefined) => refusal && refuse(call, refusal);
  const turning = new TurningAway(1000, {
    ...{ node, contact, counters: { refusals }, sink: { log() {} }, reads: { callers: () => calls.reading } },
    stalls: { isLogHung: state.isStalled, logMs: 7000, backendMs: 0 },
    proposals: {
      refuseQueued: (refusalOf: (call: StreamCall) => Refusal | undefined) =>
        calls.queued.map((call) => end(call, refusalOf(call))),
      failSent() {},
    },
    isMixed: () => state.isMixed === true,
    isLearner: () => state.isLearner === true,
    expectsLeader: () => state.expectsLeader === true,
  } as unknown as TurningAwayParts);
  const clock = {
    now: () => time.now,
    setTimer: (ms: number, run: () => void) => time.timers.push([time.now + ms, run]),
  };
  const member = { expectsLeader: false, ...state, hasLeader: true, turningAway: turning, clock };
  const context = {
    ...{
      member,
      machine: { auth: { enabled: true }, confState: { voters: [1n, 2n, 3n] } },
      traffic: { refusals },
    },
    logins: { known() {}, isAhead: () => true, identify() {} },
  } as unknown as ApiContext;
  const endEach: OpenEndedCalls['endEach'] = (refusalOf) =>
    calls.open.map((call) => end(call, refusalOf(call)));
  endCallsWhenTurningAway(context, { endEach } as OpenEndedCalls, () => {});
  const fail = (): void => {
    contact.noteLeader(node.leader);
    contact.tick(1 + (state.silentMs ?? 0) / 100);
    member.hasLeader = state.silentMs === undefined;
    if (!member.hasLeader) node.leader = NOBODY;
    turning.noteHandover(0);
    turning.tick(0);
  };
  return { context, contact, calls, time, fail };
}

type World = ReturnType<typeof setUp>;

/** Passes a new call through the checks that the services make. */
function begin({ context }: World, call: StreamCall): void {
  const handler: MethodHandler = STREAMS.some((name) => PATHS[name] === call.path)
    ? { kind: 'stream', handle: () => admit(context, call) }
    : { kind: 'unary', handle: () => admit(context, call) && isTurnedAway(context, call) };
  const guarded = turningAway(context, new Map([[call.path, handler]])).get(call.path)!;
  guarded.handle(call, new Uint8Array(), 0, 0);
}

interface Row {
  /** The name of the call takes the place of the underscore. */
  readonly label: string;
  readonly names: Name[];
  readonly timeoutMs?: number;
  /** What happens before and after the member fails. */
  before?(world: World, call: StreamCall): unknown;
  after?(world: World, call: StreamCall): unknown;
}

const ROWS: Row[] = [
  { label: 'new _', names: ['write', 'read', 'grant', 'login', 'lock', ...STREAMS], after: begin },
  { label: 'new _, 1 s', names: ['write', 'login', 'watch'], timeoutMs: 1000, after: begin },
  { label: 'new _, 60 s', names: ['read'], timeoutMs: 60_000, after: begin },
  {
    label: 'new _, token not applied',
    names: STREAMS,
    after: ({ context }, call) => whenTokenKnown(context, call, () => {}),
  },
  { label: 'queued _', names: ['write', 'lock'], before: ({ calls }, call) => calls.queued.push(call) },
  {
    label: 'waiting _',
    names: ['read', 'lock', 'watch', 'observer'],
    before: ({ calls }, call) => calls.reading.push(call),
  },
  { label: 'open _', names: STREAMS, before: ({ calls }, call) => calls.open.push(call) },
  {
    label: 'connection of a _',
    names: ['read'],
    after: ({ context }, call) => context.member.turningAway.shouldLeave(call) && call.finish(0, 'goaway'),
  },
];

const HUNG_LOAD_ROWS: Row[] = [
  { label: '_', names: ['read'], after: ({ context }, call) => refuseForHungDisk(context, call) },
  {
    label: '_, 1 s',
    names: ['read'],
    timeoutMs: 1000,
    after: ({ context }, call) => refuseForHungDisk(context, call),
  },
  {
    label: 'open _',
    names: ['watch'],
    after: ({ context }, call) =>
      hungLoadRefusal(context, call, 'watch') && refuse(call, Reason.DISK_STALLED),
  },
];

const GIVING_UP: Row = {
  label: 'open _',
  names: STREAMS,
  before: ({ calls }, call) => calls.open.push(call),
  after({ context, contact }) {
    contact.tick(25);
    context.member.turningAway.tick(0);
  },
};

function cellOf(state: State, row: Row, name: Name, metadata: Record<string, string>): string {
  const world = setUp(state);
  const { time } = world;
  let cell = '-';
  let mark = '';
  const call = {
    ...{ path: PATHS[name], timeoutMs: row.timeoutMs ?? Number.POSITIVE_INFINITY, finished: false },
    metadata: (key: string) => metadata[key],
    pause() {},
    markUnprocessed() {
      mark = `*${mark}`;
    },
    source: {
      keepAway() {
        mark = '!';
      },
    },
    finish(code: number, message: string) {
      if (call.finished) return;
      call.finished = true;
      const is = (reason: Refusal) => code === Status.UNAVAILABLE && message === reason.message;
      if (is(Reason.DISK_STALLED)) cell = `away ${time.now}${mark}`;
      else if (is(Reason.NO_LEADER) && time.now === 0) cell = 'no leader';
      else cell = message === Reason.NOT_FOR_LEARNER.message ? 'learner' : message;
    },
  };
  row.before?.(world, call as unknown as StreamCall);
  world.fail();
  row.after?.(world, call as unknown as StreamCall);
  for (const [at, run] of time.timers) {
    time.now = at;
    run();
  }
  return cell;
}

function sectionOf(title: string, state: State, rows: Row[]): string {
  const lines = [['', ...Object.keys(CLIENTS)]];
  for (const row of rows)
    for (const name of row.names)
      for (const hasleader of ['false', 'true']) {
        const cells = Object.values(CLIENTS).map((each) => cellOf(state, row, name, { ...each, hasleader }));
        const label = row.label.replace('_', hasleader === 'true' ? `${name} +leader` : name);
        if (cells.some((cell) => cell !== '-')) lines.push([label, ...cells]);
      }
  const padded = lines.map((line) => line.map((cell, i) => cell.padEnd(i === 0 ? 42 : 12)).join(''));
  return `${title}\n${padded.map((line) => line.trimEnd()).join('\n')}\n`;
}

test('each call gets what the table says from a member that cannot serve', (t) => {
  const table = [
    LEGEND,
    ...Object.entries(STATES).map(([title, state]) => sectionOf(title, state, ROWS)),
    sectionOf('The call needs a record whose load hangs', {}, HUNG_LOAD_ROWS),
    sectionOf('Cut off beside etcd, and then without a leader for 2.5 s', { silentMs: 2000, isMixed: true }, [
      GIVING_UP,
    ]),
  ].join('\n');
  t.diagnostic(table);
  t.assert.fileSnapshot(table, `${import.meta.dirname}/turning-away.table.txt`, { serializers: [String] });
});
