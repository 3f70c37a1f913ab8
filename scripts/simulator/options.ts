/** The simulator's options, from its command line. */

export interface SimOptions {
  readonly first: number;
  readonly seeds: number;
  readonly minutes: number;
  readonly leaseClients: number;
  readonly guests: number;
  /** Keys in a slice of a long request; 0: as many as on a server. */
  readonly sliceKeys: number;
  readonly autopilot: boolean;
  readonly mistakes: boolean;
  readonly backup: boolean;
  readonly failover: boolean;
  readonly latency: boolean;
  readonly impatient: boolean;
  readonly limits: boolean;
  readonly priorities: boolean;
  readonly cold: boolean;
  readonly light: boolean;
  readonly isTwice: boolean;
  /** Processes that share the seeds. */
  readonly workers: number;
  /** Instead of `seeds` from `first` on, those that have revealed the mutants. */
  readonly regressions: boolean;
}

function numberOf(argv: readonly string[], name: string, otherwise: number): number {
  const at = argv.indexOf(`--${name}`);
  if (at < 0) return otherwise;
  const value = Number(argv[at + 1]);
  if (!Number.isFinite(value) || value <= 0) throw new Error(`--${name} wants a positive number`);
  return value;
}

export function parseSimOptions(argv: readonly string[], now: number): SimOptions {
  const seeds = Math.floor(numberOf(argv, 'seeds', 1));
  return {
    first: Math.floor(numberOf(argv, 'seed', now % 1_000_000_000)),
    seeds,
    minutes: numberOf(argv, 'minutes', 1),
    leaseClients: numberOf(argv, 'lease-clients', 0),
    guests: numberOf(argv, 'users', numberOf(argv, 'guests', 0)),
    sliceKeys: numberOf(argv, 'slice-keys', 0),
    autopilot: argv.includes('--autopilot'),
    mistakes: argv.includes('--mistakes'),
    backup: argv.includes('--backup'),
    failover: argv.includes('--failover'),
    latency: argv.includes('--latency'),
    impatient: argv.includes('--impatient'),
    limits: argv.includes('--limits'),
    priorities: argv.includes('--priorities'),
    cold: argv.includes('--cold'),
    light: argv.includes('--light'),
    isTwice: argv.includes('--twice'),
    workers: Math.min(seeds, Math.floor(numberOf(argv, 'workers', 1))),
    regressions: argv.includes('--regressions'),
  };
}

/** Returns the arguments that run a subset of the seeds with the same options. */
export function partOf(options: SimOptions, first: number, seeds: number): string[] {
  const { minutes, leaseClients, guests, sliceKeys, isTwice } = options;
  const words = ['--seed', `${first}`, '--seeds', `${seeds}`, '--minutes', `${minutes}`];
  if (leaseClients > 0) words.push('--lease-clients', `${leaseClients}`);
  if (guests > 0) words.push('--users', `${guests}`);
  if (sliceKeys > 0) words.push('--slice-keys', `${sliceKeys}`);
  if (options.autopilot) words.push('--autopilot');
  if (options.mistakes) words.push('--mistakes');
  if (options.backup) words.push('--backup');
  if (options.failover) words.push('--failover');
  if (options.latency) words.push('--latency');
  if (options.impatient) words.push('--impatient');
  if (options.limits) words.push('--limits');
  if (options.priorities) words.push('--priorities');
  if (options.cold) words.push('--cold');
  if (options.light) words.push('--light');
  if (isTwice) words.push('--twice');
  return words;
}
