/** The endpoints below `/debug/pprof/`, with the paths and parameters of Go's. */
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { HttpRequest, HttpResponse } from '../../base/platform/index.ts';
import { type Endpoint, TEXT_HEADERS } from '../../member/api/index.ts';
import { cpuProfileBytes, heapProfileBytes } from './pprof.ts';
import { CPU_PERIOD_MICROSECONDS, HEAP_PERIOD_BYTES, V8Profilers } from './v8-profilers.ts';

export interface ProfilingOptions {
  /** A profile that is expected to pause the process for longer is refused. */
  readonly pauseMsMax: () => number;
  /** Without secrets. */
  readonly commandLine: readonly string[];
}

const ROOT = '/debug/pprof/';

/** Go's default. V8 keeps every sample of a running profile, so there is also a maximum. */
const SECONDS_DEFAULT = 30;
const SECONDS_MAX = 600;

/** After a profile has paused the process, the next one waits this many times as long. */
const REST_FACTOR = 4;

const GO_PROFILES = [
  'allocs',
  'block',
  'goroutine',
  'goroutineleak',
  'mutex',
  'symbol',
  'threadcreate',
  'trace',
];

const INDEX = `Quoin serves these profiles, which "go tool pprof" reads:

${ROOT}profile?seconds=${SECONDS_DEFAULT}  CPU time of the thread that serves requests
${ROOT}heap                memory in use, by the function that allocated it
${ROOT}cmdline             the command line
`;

/** `go tool pprof` prints the text of an error that has this header. */
function failure(status: number, text: string): HttpResponse {
  return { status, headers: { ...TEXT_HEADERS, 'X-Go-Pprof': '1' }, body: `${text}\n` };
}

async function download(name: string, profile: Promise<Uint8Array>): Promise<HttpResponse> {
  const headers = {
    'Content-Type': 'application/octet-stream',
    'Content-Disposition': `attachment; filename="${name}"`,
    'X-Content-Type-Options': 'nosniff',
  };
  return { status: 200, headers, body: await promisify(gzip)(await profile) };
}

export class Profiling {
  readonly #options: ProfilingOptions;
  readonly #profilers = V8Profilers.ofProcess();
  /** Ends the running CPU profile early. */
  #endCpuProfile: (() => void) | undefined;
  #restUntil = 0;
  #isOver = false;

  constructor(options: ProfilingOptions) {
    this.#options = options;
  }

  get endpoints(): Endpoint[] {
    const handle: Endpoint[1] = (request, respond) =>
      void this.#handle(request)
        .catch((error: Error) => failure(500, `Could not take the profile: ${error.message}`))
        .then(respond);
    return [[ROOT, handle]];
  }

  /** Responds to a running CPU profile with what it has, so that a shutdown need not wait for it. */
  close(): void {
    this.#isOver = true;
    this.#endCpuProfile?.();
  }

  async #handle(request: HttpRequest): Promise<HttpResponse> {
    const name = request.path.slice(ROOT.length);
    if (name === '') return { status: 200, headers: TEXT_HEADERS, body: INDEX };
    if (name === 'cmdline')
      return { status: 200, headers: TEXT_HEADERS, body: this.#options.commandLine.join('\0') };
    if (GO_PROFILES.includes(name))
      return failure(
        501,
        `The profile "${name}" exists only in Go programs. Quoin serves "profile" and "heap".`,
      );
    if (name !== 'profile' && name !== 'heap') return failure(404, 'Unknown profile');
    if (Number(request.query.get('debug')) > 0)
      return failure(400, 'Profiles have no text form. Omit "debug".');
    return name === 'profile' ? this.#cpuProfile(request) : this.#heapProfile(request);
  }

  async #cpuProfile(request: HttpRequest): Promise<HttpResponse> {
    const given = request.query.get('seconds') ?? '';
    const seconds = /^\d+$/.test(given) && Number(given) > 0 ? Number(given) : SECONDS_DEFAULT;
    if (seconds > SECONDS_MAX) return failure(400, `A profile lasts at most ${SECONDS_MAX} seconds.`);
    if (this.#profilers.isProfilingCpu)
      return failure(500, 'Could not enable CPU profiling: cpu profiling already in use');
    const refusal = this.#refusal();
    if (refusal !== undefined) return refusal;
    this.#pausing(() => this.#profilers.startCpuProfile());
    return new Promise((resolve, reject) => {
      const end = (): void => {
        if (this.#endCpuProfile !== end) return;
        this.#endCpuProfile = undefined;
        clearTimeout(timer);
        try {
          resolve(
            download('profile', cpuProfileBytes(this.#profilers.stopCpuProfile(), CPU_PERIOD_MICROSECONDS)),
          );
        } catch (error) {
          reject(error);
        }
      };
      const timer = setTimeout(end, seconds * 1000);
      this.#endCpuProfile = end;
      request.onGone = end;
    });
  }

  async #heapProfile(request: HttpRequest): Promise<HttpResponse> {
    if (request.query.has('seconds'))
      return failure(
        400,
        'A heap profile has no duration. Take two, and compare them with "go tool pprof -base".',
      );
    const refusal = this.#refusal();
    if (refusal !== undefined) return refusal;
    const profile = this.#pausing(() => this.#profilers.heapProfile());
    return download('heap', heapProfileBytes(profile, HEAP_PERIOD_BYTES, process.memoryUsage().external));
  }

  /** No profile may pause the member for so long, or so often, that its peers miss it. */
  #refusal(): HttpResponse | undefined {
    if (this.#isOver) return failure(503, 'The member is stopping.');
    if (performance.now() < this.#restUntil)
      return failure(429, 'The previous profile has just paused the member. Try again in a moment.');
    const expectedMs = Math.round(this.#profilers.expectedPauseMs);
    if (expectedMs <= this.#options.pauseMsMax()) return undefined;
    return failure(
      503,
      `A profile could pause this member for ${expectedMs} ms, which is more than half of its election timeout. ` +
        'Its heap is too large, or it gets too little CPU time. Profile another member, or raise --election-timeout.',
    );
  }

  #pausing<T>(work: () => T): T {
    const began = performance.now();
    const result = work();
    const ended = performance.now();
    this.#restUntil = ended + REST_FACTOR * (ended - began);
    return result;
  }
}
