import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { test } from 'node:test';
import { TestAuthority } from '../../../../tests/support/harness/pki.ts';
import type { LogSink } from '../../../base/platform/index.ts';
import { readCommandLine, type Settings } from './command-line.ts';
import { GRPC_PROXY } from './grpc-proxy-command.ts';
import { noteEmptyProtections } from './ignored-flags.ts';
import { tlsToCallers, tlsToMembers } from './proxy-tls.ts';

const settingsOf = (...words: string[]): Settings =>
  readCommandLine(GRPC_PROXY, ['start', ...words]) as Settings;

function logInto(values: unknown[], field: string): LogSink {
  return { log: (level, _message, fields) => void (level === 'warn' && values.push(fields?.[field])) };
}

test('a renewed certificate that names a user is not shown to the members', async () => {
  const authority = await TestAuthority.make('proxy');
  const { cert, key } = await authority.issue({ subject: 'O=proxy' });
  const errors: string[] = [];
  const files = tlsToMembers(settingsOf(`--cert=${cert}`, `--key=${key}`), logInto(errors, 'error'))!;
  const first = files.current();
  const renew = async (subject: string): Promise<void> => {
    const renewed = await authority.issue({ subject });
    copyFileSync(renewed.cert, cert);
    copyFileSync(renewed.key, key);
    await files.refresh();
  };
  await renew('CN=root');
  assert.equal(files.current(), first);
  assert.match(errors.join(), /cert has non empty Common Name \(root\)/);
  await renew('O=renewed');
  assert.notEqual(files.current(), first);
});

test('a protection that is empty or has no effect is named', async () => {
  const flags: string[] = [];
  const settings = settingsOf('--namespace=', '--client-crl-file=list', '--tls-min-version=TLS1.3');
  noteEmptyProtections(settings, logInto(flags, 'flag'));
  await tlsToCallers(settings, '', logInto(flags, 'flag'));
  assert.deepEqual(flags, ['--namespace', '--client-crl-file', '--tls-min-version']);
  await assert.rejects(
    tlsToCallers(settingsOf('--metrics-addr=https://127.0.0.1:1'), '', logInto(flags, 'flag')),
    /--metrics-addr with TLS needs --cert-file/,
  );
});
