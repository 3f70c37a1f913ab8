import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ServiceFixture } from '../../../../../tests/support/fixtures/api/service-fixture.ts';
import { AuthenticateRequest, Reason, type Refusal } from '../../../../rpc/wire/index.ts';
import { authService } from './auth.ts';

const GO_CLIENT = { 'client-api-version': '3.7' };

function statusOfLogin(step: 'read' | 'proposal', refusal: Refusal, metadata = {}): string | undefined {
  const fixture = new ServiceFixture((context) => {
    const readBarrier = (next: (refusal?: Refusal) => void) => next(step === 'read' ? refusal : undefined);
    const logIn = (_name: string, _password: string, respond: (refusal: Refusal) => void) => respond(refusal);
    Object.assign(context.member, { readBarrier });
    Object.assign(context, { logins: { logIn }, log: { log() {} } });
    return authService(context);
  });
  const request = { name: 'user', password: 'secret' };
  return fixture.call('/etcdserverpb.Auth/Authenticate', AuthenticateRequest, request, metadata).status;
}

test("a login of etcd's Go client that times out gets the error which that client repeats", () => {
  for (const step of ['read', 'proposal'] as const) {
    assert.equal(statusOfLogin(step, Reason.TIMEOUT, GO_CLIENT), '14 there is no connection available');
    assert.equal(statusOfLogin(step, Reason.TIMEOUT), '14 etcdserver: request timed out');
    assert.equal(statusOfLogin(step, Reason.NO_LEADER, GO_CLIENT), '14 etcdserver: no leader');
    assert.match(statusOfLogin(step, Reason.AUTH_FAILED, GO_CLIENT)!, /invalid user ID or password/);
  }
});
