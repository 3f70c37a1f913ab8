/** Empty words, invalid variables and surplus words, under both names of the program. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { CATALOG } from '../../../src/programs/ctl/catalog.ts';
import { READING_COMMANDS } from '../../../src/programs/ctl/surplus-words.ts';
import { type Client, connect } from '../../../src/programs/exports/client.ts';
import { MemberProcess, skipWithoutServer } from '../../support/harness/index.ts';
import { runAsEtcdctl, runQuoinctl } from './runners.ts';
import { wordsOf } from './script.ts';

describe('ordinary mistakes', { skip: skipWithoutServer('quoin') }, () => {
  let member: MemberProcess;
  let other: MemberProcess;
  let client: Client;
  before(async () => {
    [member, other] = await Promise.all([MemberProcess.launch('quoin'), MemberProcess.launch('quoin')]);
    client = connect(member.endpoint);
  });
  after(() => Promise.all([client.close(), member.kill9(), other.kill9()]));

  const ctl = (line: string, { run = runQuoinctl, input = '', env = {} } = {}) =>
    run(wordsOf(line), {
      input,
      env: { ETCDCTL_ENDPOINTS: member.endpoint, ETCDCTL_COMMAND_TIMEOUT: '30s', ...env },
    });
  const revision = async () => (await client.list().withRevision()).revision;

  test('a delete of all keys needs --all, and only warns under the name etcdctl', async () => {
    const forms = ["del --prefix ''", "del '' --from-key", "del '' --prefix --range --prev-kv"];
    const inTxn = [...forms, 'del "\\x00" --from-key', 'del "\\x00" "\\x00" --range', 'd "" --prefix'];
    const ways = [
      ...forms.map((form) => (flag: string) => [form + flag, '']),
      ...inTxn.map((form) => (flag: string) => ['txn', `\n${form}${flag}\n\n\n`]),
      (flag: string) => ['txn -i', `ver("no") > "0"\n\n\ndel "" --prefix${flag}\n\n`],
    ];
    for (const way of ways) {
      for (const [run, flag, code, error, left] of [
        [runQuoinctl, '', 128, /^Error: this would delete all keys. Add --all/, 'v'],
        [runQuoinctl, ' --all', 0, /^$/, undefined],
        [runAsEtcdctl, '', 0, /^Warning: this deletes all keys. Add --all/, undefined],
        [runAsEtcdctl, ' --all', 0, /^$/, undefined],
      ] as const) {
        await client.put('k', 'v');
        const [line, input] = way(flag);
        const result = await ctl(line!, { run, input: input! });
        assert.match(result.stderr, error, `${line} ${input}`);
        assert.deepEqual([result.code, (await client.get('k'))?.value], [code, left]);
      }
    }
  });

  test('no other command changes anything for an empty word', async () => {
    await client.put('k', 'v');
    await ctl('role add r');
    const before = await revision();
    for (const [line, error] of [
      ['del --all', /--prefix '' --all/],
      ["del '' z --range", /key is not provided/],
      ["undo --prefix '' --to-revision=1 --yes", /--all/],
      [`undo --from-key '' --revision=${before} --yes`, /--all/],
      ["role grant-permission r readwrite --prefix ''", /--all/],
      ["role grant-permission r read --from-key ''", /--all/],
      ["check perf --prefix ''", /--prefix is empty/],
      ["check datascale --prefix ''", /--prefix is empty/],
      [`make-mirror --prune --prefix '' --dest-prefix=c/ ${member.endpoint}`, /leave out --prefix/],
      [`make-mirror --prune --prefix=k --dest-prefix '' ${member.endpoint}`, /leave out --dest-prefix/],
      ["lock '' true", /name is empty/],
      ["elect '' me", /name is empty/],
    ] as const) {
      const { code, stderr } = await ctl(line);
      assert.notEqual(code, 0, line);
      assert.match(stderr, error);
    }
    assert.equal(await revision(), before);
    assert.deepEqual((await client.rpc.auth.roleGet({ role: 'r' })).perm, []);
    for (const line of [
      "undo --prefix '' --to-revision=1 --dry-run",
      "undo --prefix '' --to-revision=1 --yes --all",
      "role grant-permission r read --prefix '' --all",
    ])
      assert.equal((await ctl(line)).code, 0, line);
    assert.equal(await client.get('k'), undefined);
  });

  test('an invalid variable is refused if it chooses the endpoints, the transport or the identity', async () => {
    for (const run of [runQuoinctl, runAsEtcdctl]) {
      for (const [name, value] of [
        ['QUOINCTL_ENDPOINTS', '"a", "b"'],
        ['ETCDCTL_INSECURE_TRANSPORT', 'no'],
        ['QUOINCTL_INSECURE_DISCOVERY', 'off'],
        ['ETCDCTL_INSECURE_SKIP_TLS_VERIFY', 'never'],
        ['ETCDCTL_CLUSTER', 'yes'],
      ] as const) {
        const { code, stdout, stderr } = await ctl('endpoint health', { run, env: { [name]: value } });
        assert.deepEqual([code, stdout], [1, ''], name);
        assert.match(stderr, new RegExp(`^Error: ${name} is invalid`));
      }
    }
    const { code, stderr } = await ctl('get k', { env: { ETCDCTL_DIAL_TIMEOUT: '30', ETCDCTL_TYPO: '1' } });
    assert.equal(code, 0);
    assert.match(stderr, /DIAL_TIMEOUT is ignored.*unrecognized environment variable ETCDCTL_TYPO/s);
  });

  test('under the name etcdctl, only a command that may change something refuses surplus words', async () => {
    const run = runAsEtcdctl;
    await client.put('k', 'v');
    for (const [line, input] of [
      ['endpoint status table'],
      ['endpoint health --cluster true'],
      ["member list ''"],
      ['lease list secret secret'],
      ['user list secret'],
      ['version secret'],
      ['get k l secret'],
      ['txn', '\nget k l secret\n\n\n'],
    ]) {
      const { code, stderr } = await ctl(line!, { run, input: input ?? '' });
      assert.equal(code, 0, line);
      assert.match(stderr, /^Warning: the last .* ignored/);
      assert.doesNotMatch(stderr, /secret/);
    }
    const watch = await ctl(`watch --rev=${await revision()} k a b -- false`, { run });
    assert.match(watch.stderr, /^Warning: the last 2 arguments are ignored/);
    assert.equal(watch.stdout, 'PUT\nk\nv\n');
    for (const line of [
      'put k two words',
      'defrag m2',
      'alarm disarm x',
      `defrag --data-dir=d ${other.clientUrl}`,
    ])
      assert.equal((await ctl(line, { run })).code, 128, line);
  });

  test('the commands that change nothing keep as many words as their usage shows', async () => {
    for (const [name, max] of READING_COMMANDS) {
      const { operands } = await CATALOG.find(({ path }) => path.join(' ') === name)!.load();
      assert.equal(operands.replace('[URL...]', '').match(/<.*?>|\[.*?\]/g)?.length ?? 0, max, name);
    }
  });

  test('URLs among the words add to --endpoints, and replace a variable', async () => {
    const [one, two] = [member.clientUrl, other.clientUrl];
    for (const run of [runQuoinctl, runAsEtcdctl]) {
      for (const command of ['endpoint health', 'endpoint status', 'endpoint hashkv', 'defrag']) {
        for (const [words, env, asked] of [
          [two, {}, [two]],
          [other.endpoint, { ETCDCTL_DISCOVERY_SRV: 'nowhere.invalid' }, [other.endpoint]],
          [`${two},${one} ${two}`, {}, [two, one]],
          [`${two} --endpoints=${one}`, { ETCDCTL_ENDPOINTS: '' }, [one, two]],
        ] as const) {
          const { code, stdout, stderr } = await ctl(`${command} ${words}`, { run, env });
          assert.deepEqual([code, stderr], [0, '']);
          assert.deepEqual(stdout.match(/(http:\/\/)?127[\d.]+:\d+/g), asked);
        }
      }
    }
  });
});
