import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TerminalLog } from './terminal-log.ts';

/** Returns what `use` writes, with `T` for each time. */
function shown(use: (log: TerminalLog) => void, isComplete = false): string {
  let text = '';
  use(new TerminalLog({ isTTY: true, write: (piece) => (text += piece) }, { isComplete }));
  return text.replace(/\d\d:\d\d:\d\d/g, 'T').replace(/^ {9}/gm, '> ');
}

test('routine lines are left out unless the whole log is wanted', () => {
  const use = (log: TerminalLog): void =>
    log.log('info', 'saved snapshot to disk', { id: 255n, urls: ['a', 'b'] });
  assert.equal(shown(use), '');
  assert.equal(shown(use, true), 'T saved snapshot to disk (id: ff, urls: a b)\n');
});

test('an error and its remedy have lines of their own', () => {
  const text = shown((log) => {
    log.log('fatal', 'failed to start', { error: 'the log is damaged. To repair it, restore a backup' });
    log.log('fatal', 'the member has crashed', { remedy: 'run quoinutl verify', signal: 'SIGBUS' });
    log.log('warn', 'automatic action', { action: 'defragment', reason: 'half of the file was free' });
  });
  assert.deepEqual(text.trimEnd().split('\n'), [
    'T fatal: failed to start',
    '> the log is damaged.',
    '> To repair it, restore a backup',
    'T fatal: the member has crashed (signal: SIGBUS)',
    '> What to do: run quoinutl verify',
    'T warning: automatic action: defragment',
    '> half of the file was free',
  ]);
});

test('control characters stay text, wherever they are', () => {
  const evil = '\x1b]0;x\x07\r\u009b\u202e';
  const text = shown((log) => {
    log.log('warn', evil, { [evil]: [{ key: `${evil}\n` }], error: evil });
    log.started([evil]);
  });
  assert.equal(text.split('\\x1b]0;x\\x07\\x0d\\xc2\\x9b\\xe2\\x80\\xae').length, 6);
  assert.match(text, /^([ -~]+\n){3}$/);
});

test('a waiting member says so once, and names its console', () => {
  const text = shown((log) => {
    log.log('info', 'open the console with this link', { link: 'http://console/' });
    for (let i = 0; i < 3; i++)
      log.log('warn', 'failed to publish local member to cluster through raft', {
        error: 'etcdserver: no leader',
      });
  });
  assert.match(
    text,
    /^T warning: waiting for the cluster\n> There is no leader\..*\n> .*http:\/\/console\/\n$/,
  );
});

test('changes of state are shown after the start, and not during it', () => {
  const text = shown((log) => {
    for (const term of [2, 3]) {
      log.log('info', `raft.node: 1f elected leader 2e at term ${term}`);
      log.log('info', 'ready to serve client requests');
      log.started([]);
    }
  });
  assert.equal(text, 'T the leader is 2e (term 3)\nT ready to serve client requests again\n');
});

test('a log line replaces the progress line', () => {
  const text = shown((log) => {
    log.progress.show('converting the database', 0.427);
    log.log('error', 'no space');
  });
  assert.equal(text, '\r\x1b[Kconverting the database: 42%\r\x1b[KT error: no space\n');
});
