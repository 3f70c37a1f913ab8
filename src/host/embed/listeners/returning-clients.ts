/**
 * Keeps a client that was asked to connect again away for a moment. gRPC connects again at once, but uses its other
 * endpoints until the server's first frame arrives (docs/decisions/0025-a-broken-link.md#keeping-a-client-away).
 */
import type { Clock, Timer } from '../../../base/platform/index.ts';

/** Clients open their next stream after half a second and perhaps a login. `etcdctl` waits for a connection for 2 s. */
export const KEEP_AWAY_MS = 1500;

export interface HeldConnection {
  begin(): void;
  drop(): void;
}

interface Return {
  readonly timer: Timer;
  connection?: HeldConnection;
}

const hostOf = (address: string): string => address.replace(/:\d+$/, '');

export class ReturningClients {
  readonly #clock: Pick<Clock, 'setTimer'>;
  /** By host, oldest first. */
  readonly #returns = new Map<string, Return[]>();

  constructor(clock: Pick<Clock, 'setTimer'>) {
    this.#clock = clock;
  }

  /** Only its host identifies the client's next connection. Just one is held, which spares the other clients there. */
  expect(address: string): void {
    const host = hostOf(address);
    const returns = this.#returns.getOrInsert(host, []);
    const timer = this.#clock.setTimer(KEEP_AWAY_MS, () => {
      const { connection } = returns.shift()!;
      if (returns.length === 0) this.#returns.delete(host);
      connection?.begin();
    });
    returns.push({ timer });
  }

  /** Returns true if the connection was expected, and will be begun or dropped later. */
  hold(address: string, connection: HeldConnection): boolean {
    const expected = this.#returns.get(hostOf(address))?.find((each) => each.connection === undefined);
    if (expected !== undefined) expected.connection = connection;
    return expected !== undefined;
  }

  /** Begins or drops the held connections now, and expects no more. */
  release(how: keyof HeldConnection): void {
    for (const { timer, connection } of [...this.#returns.values()].flat()) {
      timer.cancel();
      connection?.[how]();
    }
    this.#returns.clear();
  }
}
