/** `Type=notify` of systemd: a member says on `NOTIFY_SOCKET` when it serves and when it ends. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import koffi from 'koffi';
import {
  eventually,
  MemberProcess,
  programUnderTest,
  skipUnless,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';

const program = programUnderTest();
const skip = skipWithoutServer(program) || skipUnless(process.platform === 'linux', 'systemd is for Linux');

const AF_UNIX = 1;
const SOCK_DGRAM = 2;
const MSG_DONTWAIT = 0x40;

/** The other end of systemd's socket; Node.js has no datagrams by Unix sockets. */
class NotifySocket {
  readonly #descriptor: number;
  readonly #library = koffi.load(null);
  readonly #receive = this.#library.func('long recv(int, _Out_ void *, size_t, int)');

  constructor(name: string) {
    const path = Buffer.from(name.replace(/^@/, '\0'));
    const address = Buffer.concat([new Uint8Array(Uint16Array.of(AF_UNIX).buffer), path]);
    this.#descriptor = this.#library.func('int socket(int, int, int)')(AF_UNIX, SOCK_DGRAM, 0);
    const bind = this.#library.func('int bind(int, const void *, uint)');
    assert.equal(bind(this.#descriptor, address, address.length), 0, `bind: errno ${koffi.errno()}`);
  }

  /** Messages that have come and were not read yet. */
  read(): string[] {
    const messages: string[] = [];
    const bytes = Buffer.alloc(4096);
    for (;;) {
      const length = this.#receive(this.#descriptor, bytes, bytes.length, MSG_DONTWAIT) as number;
      if (length < 0) return messages;
      messages.push(bytes.toString('utf8', 0, length));
    }
  }

  close(): void {
    this.#library.func('int close(int)')(this.#descriptor);
  }
}

for (const [kind, name] of [
  ['a path', join(tempDir('notify'), 'socket')],
  ['an abstract name', `@quoin-test-${process.pid}`],
] as const) {
  test(`systemd hears of the start and the end: ${kind}`, { skip }, async () => {
    const socket = new NotifySocket(name);
    const member = await MemberProcess.prepare(program, { env: { NOTIFY_SOCKET: name } });
    try {
      member.spawn();
      const messages: string[] = [];
      const hears = (state: string): boolean => {
        messages.push(...socket.read());
        return messages.includes(state);
      };
      await eventually(() => hears('READY=1') || !member.isRunning, { details: () => member.log });
      assert.deepEqual(messages, ['READY=1'], member.log);
      assert.ok(await member.isHealthy(), 'it is not ready yet');
      await member.stop('SIGTERM');
      if (program === 'quoin') assert.ok(hears('STOPPING=1'), member.log);
    } finally {
      await member.stop('SIGKILL');
      socket.close();
    }
  });
}

test('a service manager that has gone is no reason to end', { skip }, async () => {
  const member = await MemberProcess.prepare(program, { env: { NOTIFY_SOCKET: '/nowhere/notify' } });
  try {
    await member.start();
    await eventually(() => /failed to notify systemd/.test(member.log), { details: () => member.log });
    assert.ok(await member.isHealthy());
  } finally {
    await member.stop('SIGKILL');
  }
});
