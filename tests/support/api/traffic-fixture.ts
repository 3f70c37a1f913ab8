/** The gates of a member on a manual clock, and clients whose connections the test plays. */
import { PERIOD_COST } from '../../../src/api/fairness/limits.js';
import type { Share } from '../../../src/api/fairness/shares.js';
import { Traffic, type TrafficLimits } from '../../../src/api/fairness/traffic.js';
import { ManualClock } from '../manual-clock.js';
import { FakeCall } from './service-fixture.js';

export class FakeConnection {
  unsentBytes = 0;
  withheldBytes = 0;
  isEvicted = false;

  withhold(bytes: number): void {
    this.withheldBytes += bytes;
  }

  evict(): void {
    this.isEvicted = true;
    this.unsentBytes = 0;
  }

  call(): FakeCall {
    return Object.assign(new FakeCall(), { source: this });
  }
}

export interface FakeClient {
  readonly connection: FakeConnection;
  readonly share: Share;
  call(): FakeCall;
}

export class TrafficFixture {
  readonly clock = new ManualClock();
  hasLeader = true;
  term = 1;
  readonly traffic: Traffic;

  constructor(limits?: TrafficLimits) {
    this.traffic = new Traffic(this, limits);
  }

  client(user?: string): FakeClient {
    const connection = new FakeConnection();
    return {
      connection,
      share: this.traffic.shares.of(connection.call(), user),
      call: () => connection.call(),
    };
  }

  /** Lets the clients use the member equally for one period. */
  load(...clients: FakeClient[]): void {
    for (const { share } of clients)
      this.traffic.shares.charge(share, Math.ceil(PERIOD_COST / clients.length));
  }

  /** Runs timers and deferred work for so many milliseconds. */
  pass(ms: number): void {
    for (let passed = 0; passed < ms; passed++) {
      this.clock.advance(1);
      this.clock.runDeferred();
    }
  }
}
