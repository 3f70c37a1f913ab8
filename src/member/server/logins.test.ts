import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../tests/support/fixtures/manual-clock.ts';
import type { TokenSigner } from '../../base/platform/index.ts';
import { encodeUtf8 } from '../../base/stdx/index.ts';
import { AuthenticateResponse, Reason, type RequestKind } from '../../rpc/wire/index.ts';
import { AuthStore, SIMPLE_TOKEN_BYTES } from '../../store/auth/index.ts';
import { applyAuth } from '../../store/state-machine/apply-auth.ts';
import type { LoginListener } from '../../store/state-machine/index.ts';
import { SIGNED_LOGINS_MAX } from './limits.ts';
import { Logins } from './logins.ts';
import type { Waiter } from './waiter.ts';

/** The part of a member that logins need. Proposals are applied immediately. */
class FakeMember {
  readonly clock = new ManualClock();
  readonly auth = new AuthStore();
  #logins!: LoginListener;
  readonly machine = {
    auth: this.auth,
    appliedIndex: 0,
    listenToLogins: (logins: LoginListener) => {
      this.#logins = logins;
    },
  };
  /** Runs between the password check and the application of the entry. */
  beforeApply: (() => void) | undefined;
  barriers: (() => void)[] = [];

  constructor() {
    this.auth.addUser('root', encodeUtf8('secret'), false);
    this.auth.addUser('cert', encodeUtf8(''), true);
    this.auth.grantRole('root', 'root');
    this.auth.enable();
  }

  propose(kind: RequestKind, buf: Uint8Array, start: number, end: number, waiter: Waiter): void {
    this.beforeApply?.();
    const index = ++this.machine.appliedIndex;
    const entry = { kind, buf, start, end, index, caller: undefined };
    let token = '';
    const listener: LoginListener = {
      onLogin: (made, user) => {
        token = made;
        this.#logins.onLogin(made, user);
      },
      onUserChanged: (user) => this.#logins.onUserChanged(user),
      onAllEnded: () => this.#logins.onAllEnded(),
    };
    const refusal = applyAuth(this.auth, listener, { ...entry, nameBytesMax: 1024 });
    if (refusal !== undefined) return waiter.finish(refusal.code, refusal.message);
    const response = AuthenticateResponse.toBytes({ header: undefined, token });
    waiter.reply(response, 0, response.length);
  }

  readBarrier(done: (refusal: undefined) => void): void {
    this.barriers.push(() => done(undefined));
  }
}

const hasher = {
  hash: async (password: string) => encodeUtf8(password),
  matches: async (password: string, stored: Uint8Array, hasLeft?: () => boolean) =>
    hasLeft?.() !== true && password === new TextDecoder().decode(stored),
};
const random = { float: () => 0.5, bytes: (length: number) => new Uint8Array(length).fill(7) };

function open(signer?: TokenSigner, tokenBytesMax = Number.POSITIVE_INFINITY) {
  const member = new FakeMember();
  const options = { hasher, signer, simpleTokenTtlMs: 1000, random, tokenBytesMax: () => tokenBytesMax };
  const logins = new Logins(member as unknown as ConstructorParameters<typeof Logins>[0], options);
  const logIn = async (user: string, password: string) => {
    let outcome: unknown;
    await logins.logIn(user, password, (result) => {
      outcome = result;
    });
    return typeof outcome === 'string' ? outcome : (outcome as { message: string }).message;
  };
  return { member, logins, logIn };
}

test('a password gives a token, the token a user with his present rights', async () => {
  const { member, logins, logIn } = open();
  const token = await logIn('root', 'secret');
  assert.match(token, /^[a-zA-Z]{16}\.1$/);
  assert.deepEqual(logins.known(token), { user: 'root', revision: member.auth.revision });
  member.auth.addRole('r');
  assert.equal(logins.known(token)!.revision, member.auth.revision, 'a change of roles does not end it');
  member.clock.advance(1000);
  assert.equal(logins.known(token), undefined, 'unused it ends');
});

test('a token that is held does not expire, but ends with the password', async () => {
  const { member, logins, logIn } = open();
  const [first, second] = [await logIn('root', 'secret'), await logIn('root', 'secret')];
  const release = logins.hold(first)!;
  logins.hold(second);
  member.clock.advance(60_000);
  release();
  member.clock.advance(999);
  assert.equal(logins.tokenCount, 2);
  member.clock.advance(2000);
  assert.deepEqual([logins.known(first), logins.known(second)?.user], [undefined, 'root']);
  logins.onUserChanged('root');
  assert.deepEqual([logins.known(second), logins.hold(second)], [undefined, undefined]);
});

test('of too many tokens, those go that have been unused for longest', () => {
  const { member, logins } = open(undefined, 10 * SIMPLE_TOKEN_BYTES);
  logins.onLogin('held', 'root');
  logins.hold('held');
  member.clock.advance(500);
  for (let i = 0; i < 30; i++) logins.onLogin(`t${i}`, 'root');
  member.clock.advance(100);
  logins.known('t0');
  member.clock.advance(400);
  assert.deepEqual([logins.tokenCount, logins.evictedCount], [10, 21]);
  assert.deepEqual(
    ['held', 't0', 't1', 't29'].map((token) => logins.known(token) !== undefined),
    [true, true, false, true],
  );
});

test('wrong passwords, unknown users and users of certificates do not get in', async () => {
  const { member, logIn } = open();
  assert.equal(await logIn('root', 'wrong'), Reason.AUTH_FAILED.message);
  assert.equal(await logIn('nobody', 'secret'), Reason.AUTH_FAILED.message);
  assert.equal(await logIn('cert', ''), Reason.NO_PASSWORD_USER.message);
  member.auth.disable();
  assert.equal(await logIn('root', 'secret'), Reason.AUTH_NOT_ENABLED.message);
});

test('a login restarts if users or roles change meanwhile', async () => {
  const { member, logIn } = open();
  let changes = 2;
  member.beforeApply = () => {
    if (changes-- > 0) member.auth.addRole(`r${changes}`);
  };
  assert.match(await logIn('root', 'secret'), /\.3$/);
});

test('a token from further on in the log waits for this member to come there', async () => {
  const { member, logins } = open();
  const seen: unknown[] = [];
  member.machine.appliedIndex = 1;
  logins.identify('x.5', (caller) => seen.push(caller?.user));
  logins.identify('no token', (caller) => seen.push(caller));
  logins.identify('x.0', (caller) => seen.push(caller));
  assert.deepEqual(seen, [undefined, undefined]);
  member.machine.appliedIndex = 5;
  logins.onLogin('x.5', 'root');
  member.barriers[0]!();
  assert.deepEqual(seen, [undefined, undefined, 'root']);
});

test('signed tokens carry the user and the time, are verified once, and expire', async () => {
  let verified = 0;
  const signer: TokenSigner = {
    canSign: true,
    sign: async (user, revision) => `${user}/${revision}`,
    verify: async (token) => {
      verified++;
      const [user, revision] = token.split('/');
      if (revision === undefined) return undefined;
      return { user: user!, authRevision: Number(revision), expiresAt: now() + 500 };
    },
  };
  const { member, logins, logIn } = open(signer);
  const now = () => member.clock.wallTime();
  const token = await logIn('root', 'secret');
  const identify = (text: string) => new Promise((resolve) => logins.identify(text, resolve));
  assert.deepEqual(((await identify(token)) as { user: string }).user, 'root');
  assert.equal(logins.known(token)?.revision, member.auth.revision);
  assert.equal(verified, 1);
  assert.equal(await identify('garbage'), undefined);
  member.clock.advance(500);
  assert.equal(logins.known(token), undefined);
});

test('a signed token without an end is known as long as it is used, however many others come', async () => {
  const signer: TokenSigner = {
    canSign: false,
    sign: async () => '',
    verify: async (token) => {
      return { user: token, authRevision: 1, expiresAt: Number.POSITIVE_INFINITY };
    },
  };
  const { member, logins } = open(signer);
  const identify = (token: string) => new Promise((resolve) => logins.identify(token, resolve));
  await identify('lasting');
  member.clock.advance(365 * 24 * 3600 * 1000);
  for (let i = 0; i < 2.5 * SIGNED_LOGINS_MAX; i++) {
    await identify(`other ${i}`);
    assert.equal(logins.known('lasting')?.user, 'lasting');
  }
  assert.equal(logins.known('other 0'), undefined, 'who is not seen again is forgotten');
});

test('a password longer than bcrypt looks at is refused', async () => {
  const { logins } = open();
  assert.equal(await logins.hashPassword('x'.repeat(73)), Reason.PASSWORD_TOO_LONG);
  assert.equal(await logins.hashPassword('abc'), 'YWJj');
});

test('a login that was cancelled or has expired is dropped, and does not count as a wrong password', async () => {
  const { member, logins } = open();
  const arrivedAt = member.clock.now() - 10;
  for (const call of [{ finished: true }, { arrivedAt, timeoutMs: 10 }])
    assert.equal(await logins.checkPassword('root', 'secret', call), Reason.DEADLINE_EXCEEDED);
  assert.equal(await logins.checkPassword('root', 'secret', { arrivedAt, timeoutMs: 11 }), undefined);
});
