/** Breaches of the rules by which no copy is given up without proof. Only operators' mistakes reveal them. */
import type { ClusterMutant } from './cluster-mutants.ts';
import type { Patch } from './patched-simulator.ts';

function mutant(name: string, seed: number, ...patches: Patch[]): ClusterMutant {
  return { name: `mistakes: ${name}`, patches, clients: { mistakes: true }, seed };
}

const patch = (file: string, find: string, replace: string): Patch => ({ file, find, replace });

/** Makes the function that begins with `head` return `value` at once. */
const returning = (file: string, head: string, value: string): Patch =>
  patch(file, head, `${head} return ${value};`);

const ofRestore = (name: string, ...patches: Patch[]): ClusterMutant => ({
  name: `restore: ${name}`,
  patches,
  scenarios: 'restore',
});

const GUARD = 'member/lifecycle/incarnation/restore-guard';
const RULES = 'member/lifecycle/incarnation/admission-rules';
const RESTORED = 'member/lifecycle/incarnation/restored-state';
const AUTOPILOT = 'member/lifecycle/autopilot';
const NO_ENTRY_COMPARISON = returning(
  'member/server/incarnation/entry-comparison',
  'holds(message: AppendMessage | HeartbeatMessage): boolean {',
  'false',
);

export const MISTAKE_MUTANTS: readonly ClusterMutant[] = [
  // A history has an identity.
  mutant(
    'histories are not compared',
    73,
    returning(
      'member/lifecycle/incarnation/incarnation',
      'differsFrom(other: string | undefined): boolean {',
      'false',
    ),
    NO_ENTRY_COMPARISON,
  ),
  mutant(
    'a forced start keeps its history',
    212,
    patch(
      'member/lifecycle/start/force-new-cluster',
      'incarnation === undefined ? write()',
      'true ? write()',
    ),
  ),
  mutant(
    'a member follows a leader that contradicts its log',
    97,
    returning(
      'member/server/incarnation/leader-check',
      '#entry(leader: bigint, index: number, term: number): void {',
      '',
    ),
    NO_ENTRY_COMPARISON,
  ),
  mutant('entries of one term are not compared', 3005, NO_ENTRY_COMPARISON),
  mutant(
    'a restored member votes for one of the old cluster',
    1779,
    returning(
      'member/lifecycle/incarnation/restored-state',
      'isJustRestored(member: Member): boolean {',
      'false',
    ),
  ),
  {
    name: 'mistakes: a member without data founds beside restored ones',
    patches: [
      patch('member/lifecycle/start/first-start', 'restored === undefined ? founding', 'true ? founding'),
    ],
    scenarios: 'membership',
  },
  ofRestore(
    'states are not compared',
    returning(RESTORED, 'isSameState(a: RestoredState, b: RestoredState): boolean {', 'true'),
  ),
  ofRestore('leases are no part of the state', patch(RESTORED, 'of lessor.all()', 'of []')),
  ofRestore(
    'the keys of etcd are not compared',
    returning(RULES, "theirs: StateHash | 'none'): Verdict {", "'same'"),
  ),
  ofRestore('a late member serves unchecked', patch(GUARD, 'this.#comparison.triesLeft > 0', 'false')),
  ofRestore('a restart ends the guard', patch(GUARD, 'if (incarnation.restore === undefined)', 'if (true)')),
  ofRestore(
    'an old member is forgotten',
    patch('member/lifecycle/incarnation/old-members', "'suspected'", "'listed'"),
  ),
  ofRestore(
    'other compactions are no difference',
    patch(RULES, 'theirs !== undefined && compacted[0] !== compacted[1]', 'false'),
  ),
  ofRestore('any peer is a witness', patch(RULES, 'own.restore.tokens.includes(token)', 'true')),
  ofRestore('no peer is a witness', patch(RULES, 'own.restore.tokens.includes(token)', 'false')),
  ofRestore(
    'entries go to peers that are not vetted',
    patch('member/peer/etcd/etcd-links', 'admits(message.to) === false', 'isVetting === null'),
  ),
  ofRestore(
    'streams without a history stay open',
    returning('member/peer/etcd/etcd-links', '#reopenAfterVetting(): void {', ''),
  ),
  ofRestore(
    "a new history is not compared with the leader's",
    patch('member/server/applier', 'if (isFirst &&', 'if (false &&'),
  ),
  // Data is given up only with proof.
  mutant(
    'data is set aside without the word of a leader',
    1543,
    returning(
      `${AUTOPILOT}/consent`,
      'request: ConsentRequest,\n): Promise<string | undefined> {',
      'undefined',
    ),
  ),
  mutant(
    'any copy is deleted when room is needed',
    356,
    patch('member/lifecycle/copy-pruner', '(each) => isSuperseded(each, holder)', '() => true'),
    patch('member/lifecycle/copy-pruner', 'assert(copy.history === holder.history &&', 'assert(true ||'),
  ),
  // Only a stated intention changes the membership.
  mutant(
    'a member leaves on a signal',
    4,
    patch(
      'member/lifecycle/supervisor',
      'this.#isClosed = true;',
      `const { member } = this.report;
      if (member?.hasLeader) await new Promise((done) => member.reconfiguration.remove(member.options.memberId, done));
      this.#isClosed = true;`,
    ),
  ),
  mutant(
    'a size counts at once',
    202,
    patch(`${AUTOPILOT}/intention`, 'now - this.#statedAt >= holdMs', 'true'),
  ),
  mutant(
    'a member joins under any name',
    19,
    patch(`${AUTOPILOT}/evidence`, 'if (theirs !== name)', 'if (false)'),
  ),
  mutant(
    'a member joins with any token',
    116,
    patch(`${AUTOPILOT}/evidence`, '(response.report?.token ?? token) !== token', 'false'),
  ),
  mutant(
    'an address is stored unchecked',
    165,
    patch(`${AUTOPILOT}/autopilot`, 'const isReached = isAlone ||', 'const isReached = true ||'),
  ),
  mutant(
    "a newcomer's view decides who is silent",
    2851,
    returning(
      `${AUTOPILOT}/evidence`,
      'report }: RunningResponse,\n  member: ClusterMember,\n): boolean {',
      'false',
    ),
  ),
  // No empty cluster beside a known one.
  mutant(
    'a majority without data founds a cluster',
    386,
    patch(`${AUTOPILOT}/founding`, 'if (missing.length > 0)', 'if (missing.length > founders.length / 2)'),
  ),
  mutant(
    'a forced member tells the others that they were removed',
    461,
    patch(
      'member/peer/etcd/admission',
      'incarnationRefusal(env: Responder, request: IncomingRequest): PeerResponse | undefined {',
      `incarnationRefusal(env: Responder, request: IncomingRequest): PeerResponse | undefined {
      if (env.incarnation?.hasSplitOff(idOf(request.header('x-server-from')) ?? 0n))
        return { status: 410, headers: {}, body: 'the member has been permanently removed from the cluster' };`,
    ),
  ),
  // Every automatic action has a backoff.
  mutant(
    'repairs repeat without a pause',
    8,
    patch('member/lifecycle/recovery', 'if (pauseMs > 0)', 'if (false)'),
  ),
  mutant(
    'a repair fetches a snapshot without room',
    20,
    returning(
      'member/lifecycle/copy-pruner',
      'prepareFor(holder: Holdings): Promise<string | undefined> {',
      'undefined',
    ),
  ),
];
