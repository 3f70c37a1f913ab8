/** Runs the scenarios of admission, and then removes each rule in turn. `sim/mistake-mutants.ts` has the rules that a whole cluster tests. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { withPatches } from '../sim/patched-simulator.ts';
import { SCENARIOS } from './admission-scenarios.ts';

for (const [title, run] of SCENARIOS) test(title, run);

const MUTANTS: Record<string, [name: string, find: string, replace: string][]> = {
  'admission-rules': [
    ['an empty joiner is hashed', 'outline?.applied === 0', 'false'],
    ["a founder's log is accepted", 'index < state.index', 'false'],
    ['a hash needs no connection', 'own.isConnected ||', 'true ||'],
    ['a hash always needs a connection', '|| peer.cluster.members.some(hasPublished)', ''],
    ['every peer may be old', '!hasRun(peer)', 'false'],
    ['witnesses count before the first leader', 'own.isJustRestored', 'false'],
    ['known histories are ignored', 'own.incarnationId !== undefined', 'false'],
    ['a witness need not know the member', 'hasRun(each) &&', ''],
    ['a witness may have any history', 'each.report?.history?.id === theirs', 'true'],
    ['a missing hash is judged', "theirs === 'none'", 'false'],
    ['an earlier revision is accepted', 'theirs.revision < state.revision', 'false'],
    ['other keys are accepted', 'hashesDiffer(state, theirs)', 'false'],
    ['new writes are a difference', 'if (cluster.members.some(hasPublished))', 'if (false)'],
    ['a later revision is accepted', 'theirs.revision === state.revision', 'true'],
    ['a member may stay behind', 'revision < theirs.revision', 'false'],
    ['other keys are confirmed', 'hashesDiffer(own, theirs!)', 'false'],
    ['a new compaction continues the count', 'hasMoved ? []', 'false ? []'],
    ['compactions may differ for ever', '=== UNEVEN_COMPACTIONS_MAX', '< 0'],
    ['equal keys confirm nothing', 'own.hash === theirs!.hash', 'false'],
    ['a contradiction is forgotten', '!wasContradicted', 'true'],
    ['uneven compactions use up the tries', '!isUneven ||', 'true ||'],
    ['new compactions use up no try', '|| hasMoved', ''],
    ['tries never end', 'counts ? 1 : 0', '0'],
    ['an empty list clears others', '  cluster.members.length > 0 &&', ''],
    ['an empty list clears its sender', 'response.cluster.members.length > 0', 'true'],
    ['no witness clears a suspect', 'listsAsPublished(each, id)', 'false'],
    ['silence clears a suspect', 'if (response === undefined)', 'if (!response) return true; if (false)'],
    ['a history clears no suspect', 'response.report?.history !== undefined', 'false'],
    ['a suspect without data stays out', 'response.report?.hasHistory === false', 'false'],
    ['a suspect that never ran stays out', '!listsAsPublished(response, id)', 'false'],
  ],
  'restore-guard': [
    ['a sole member vets', 'cluster.list().length === 1', 'false'],
    ['a forced member vets', 'incarnation.id === undefined', 'true'],
    ['a start does not wait for the file', '), ids);', '), ids); return;'],
    ['an admission does not wait for the file', '(tokensOf(peer)[0]!);', '(tokensOf(peer)[0]!); if (false)'],
    ['a published member vets', '!hasPublished(cluster.get(member.options.memberId))', 'true'],
    ['each start records its state', '!isJustRestored(member)', 'false'],
    ['added members are not asked', 'incarnation.peers.isVetted(id)', 'false'],
    ["any peer's list counts", 'incarnation.peers.isVetted(id)', 'true'],
    ['a hash outlasts a silence', 'this.#keys.delete(other.id)', ''],
    ['a hash outlasts its process', 'known.instance === instance', 'true'],
    ['a hash may be newer than the list', 'hashed.includes(keys)', 'keys.response'],
    ['a hash is judged again', 'keys.verdict ??=', 'keys.verdict ='],
    ['tokens are not recorded', 'incarnation.noteAdmitted(tokensOf(peer)[0]!)', ''],
    ['a confirmation does not last', 'this.#comparison.triesLeft > 0', 'true'],
    ['a refused peer stays vetted', "incarnation.peers.note(id, { kind: 'refused' })", ''],
    ['no refused history is remembered', '&& isJustRestored(member))', '&& false)'],
    ['each refused history is remembered', '&& isJustRestored(member))', ')'],
    ['a leader compares with nobody', 'member.isLeader', 'false'],
    ['a follower compares with anybody', 'id === member.leader', 'true'],
    [
      'a member compares before it catches up',
      '!(await this.#parts.waits',
      'false && (await this.#parts.waits',
    ],
  ],
  'old-members': [
    ['added members are suspects', 'incarnation.restore?.members?.includes(id.toString(16))', 'true'],
    ['published members are suspects', '!hasPublished(each)', 'true'],
    ['stored members are unlisted', "incarnation.peers.note(id, { kind: 'listed' })", ''],
    ["a witness's members are unlisted", '=> cluster.members', '=> []'],
    ['a suspect is a witness', 'peers.suspects.includes(id)', 'false'],
    ['another history is a witness', 'incarnation.differsFrom(response.report?.history?.id)', 'false'],
    ['a publication clears no suspect', 'hasPublished(member.machine.cluster.get(id))', 'false'],
  ],
  'peer-admission': [
    ['a later report confirms a peer', "? 'unconfirmed'", "? 'vetted'"],
    ['a refusal ends the comparison', "? 'barred'", "? 'unvetted'"],
    ['a confirmation admits refused peers', 'hasPassed(state) ?', 'true ?'],
    ['a list clears a suspect', "state.standing === 'unlisted'", 'true'],
    ['a newcomer takes over the comparison', 'this.#states.delete(peer)', ''],
    ['any process is admitted', '!this.#isVetting ||', 'true ||'],
    ['a vetted peer may never restart', '!this.#isVetting ||', ''],
    ['a vetted peer is unlisted', '&& !this.#isVetting', ''],
    ['unlisted IDs are doubted for ever', 'this.#suspects.length > 0', 'true'],
    ['vetted peers stay suspects', 'this.#peersThat(hasPassed)', '[]'],
  ],
};

for (const [file, mutants] of Object.entries(MUTANTS)) {
  for (const [name, find, replace] of mutants) {
    test(`a scenario fails if ${name}`, async () => {
      const patched: { SCENARIOS: typeof SCENARIOS } = await withPatches(
        [{ file: `member/lifecycle/incarnation/${file}`, find, replace }],
        'tests/simulated/scenarios/admission-scenarios.ts',
        (copy) => import(pathToFileURL(copy).href),
      );
      await assert.rejects(async () => {
        for (const run of patched.SCENARIOS.values()) await run();
      }, assert.AssertionError);
    });
  }
}
