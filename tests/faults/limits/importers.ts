/** Programs that hold a lock while they start many calls at once, on one connection with TLS. Every fourth call is a get. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { goProgram } from '../../../bench/go-program.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { TestClient } from '../../support/harness/clients/client.ts';
import { channelCredentials, runCommand } from '../../support/harness/index.ts';
import { TRIAL_TIMEOUT_MS } from './limited-cluster.ts';

export const CALLS = 30_000;
const TTL_SECONDS = 10;
const VALUE = 'v'.repeat(100);

export interface Imported {
  /** The error of each call that has failed. */
  readonly failures: readonly string[];
  readonly hasLock: boolean;
}

type Call = (key: string) => Promise<unknown>;

/** Other events are handled after every `callsPerTurn` calls. */
async function failuresOf(
  put: Call,
  get: Call,
  callsPerTurn = CALLS,
  openCallsMax = CALLS,
): Promise<string[]> {
  const failures: string[] = [];
  const calls: Promise<unknown>[] = [];
  for (let n = 1; n <= CALLS; n++) {
    if (n > openCallsMax) await calls[n - 1 - openCallsMax];
    calls.push((n % 4 === 0 ? get : put)(`import/${n}`).catch((error) => failures.push(`${error}`)));
    if (n % callsPerTurn === 0) await nextTurn();
  }
  await Promise.all(calls);
  return failures;
}

async function withGo(endpoint: string): Promise<Imported> {
  const words = [`https://${endpoint}`, `${CALLS}`, `${TTL_SECONDS}`];
  const { code, stdout, stderr } = await runCommand(goProgram('import'), words, {
    timeoutMs: TRIAL_TIMEOUT_MS,
  });
  if (code !== 0) throw new Error(stderr);
  return JSON.parse(stdout) as Imported;
}

async function withOwnClient(endpoint: string): Promise<Imported> {
  const client = connect({ endpoints: `https://${endpoint}`, tls: { skipVerify: true } });
  try {
    const lock = await client.lock('lock', { ttl: TTL_SECONDS });
    const failures = await failuresOf(
      (key) => client.put(key, VALUE),
      (key) => client.get(key),
    );
    const hasLock = lock.isHeld;
    await lock.release();
    return { failures, hasLock };
  } finally {
    await client.close();
  }
}

async function withGrpcJs(endpoint: string, openCallsMax?: number): Promise<Imported> {
  const client = new TestClient(endpoint, { credentials: channelCredentials({}) });
  const patient = { timeoutMs: TRIAL_TIMEOUT_MS };
  const { id } = await client.lease.grant({ ttl: TTL_SECONDS });
  await client.lock.lock({ name: 'lock', lease: id });
  const renewals = client.lease.keepAlive(patient);
  renewals.send({ id });
  await renewals.must();
  const renewing = setInterval(() => renewals.send({ id }), (TTL_SECONDS * 1000) / 3);
  try {
    const put: Call = (key) => client.kv.put({ key, value: VALUE }, patient);
    const get: Call = (key) => client.kv.range({ key }, patient);
    // Starting them in one turn can take grpc-js longer than the TTL, and it would not send its own renewals meanwhile.
    const failures = await failuresOf(put, get, 1000, openCallsMax);
    const hasLock = (await client.lease.timeToLive({ id })).ttl > 0;
    if (hasLock) await client.lease.revoke({ id });
    return { failures, hasLock };
  } finally {
    clearInterval(renewing);
    renewals.cancel();
    client.close();
  }
}

export const IMPORTERS = { go: withGo, quoin: withOwnClient, 'grpc-js': withGrpcJs };
