/**
 * Every budget of a process, as a function of its memory, its heap and what it holds (docs/decisions/0016-memory-for-data.md).
 * Each buffer has a part of the overhead to itself, and borrows from what the data has not taken yet. Sizes are in MiB unless
 * their names end in `Bytes`.
 */
import {
  BURST_SHARE,
  dataMax,
  GRACE_SHARE,
  HEAP_BURST_SHARE_MAX,
  lastingMax,
  MIB,
  PROGRAM_HEAP,
  SMALL_OVERHEAD,
} from './capacity.ts';

export type MemorySource = 'flag' | 'cgroup' | 'parent-cgroup' | 'machine';

export interface Memory {
  readonly bytes: number;
  /** The limit of the old generation of V8's heap. */
  readonly heapBytes: number;
  readonly source: MemorySource;
  /** Multiplies every fixed size of the plan. The simulator reaches the limits with kilobytes this way. Default: 1. */
  readonly scale?: number;
}

export interface MemoryUse {
  /** The data, the watchers, the open calls and the connections. */
  readonly heldBytes: number;
  /** The part of that which is in the heap. */
  readonly heapBytes: number;
  /** The entries that the log holds in memory, with the forwarded proposals that wait for it. */
  readonly logBytes: number;
  /** What large requests have borrowed. */
  readonly lentBytes?: number;
  readonly isDefragmenting?: boolean;
}

/** The limits of what stays until a client removes it. */
interface Capacity {
  readonly memoryBytes: number;
  readonly heapBytes: number;
  /** The index and the leases. */
  readonly dataBytes: number;
  /** Data that a compaction is about to reduce may exceed its limit by this. */
  readonly graceBytes: number;
  /** Watchers, calls, connections and data that was found at a start may exceed it by this. */
  readonly burstBytes: number;
  /** The limit of the leases in the heap, and how far the others may exceed it. */
  readonly leaseBytes: number;
  readonly heapBurstBytes: number;
}

interface Buffers {
  /** The program's code and objects at rest, with the pages of Node.js that it keeps using. */
  readonly programBytes: number;
  /** One half of V8's young generation, which takes up to three times this. */
  readonly youngHalfBytes: number;
  /** The part of `dataBytes` that is not in use. */
  readonly freeBytes: number;
  /** Large requests that are being received or handled. */
  readonly intakeBytes: number;
  /** What they may borrow on top of that. The caches have it until then. */
  readonly loanBytes: number;
  /** One queue of requests. Flow control keeps all queues together within `intakeBytes` and `waitingBytes`. */
  readonly queueBytes: number;
  /** Requests that were sent before their turn, now and at most. */
  readonly waitingBytes: number;
  readonly waitingBytesMax: number;
  /** All responses in memory, now and at most. */
  readonly responseBytes: number;
  readonly responseBytesMax: number;
  /** All responses in temporary files. */
  readonly responseFileBytes: number;
  /** The decoded compares and operations of one transaction, in the heap. */
  readonly txnHeapBytes: number;
  /** The newest records. Those that the backend has not committed yet may take `backlogBytes` of it. */
  readonly recordCacheBytes: number;
  readonly backlogBytes: number;
  /** A defragmentation, which takes this from the record cache while it runs. */
  readonly defragmentationBytes: number;
  /** The events for watchers that lag slightly. */
  readonly eventLogBytes: number;
  /** The entries that the backup has not uploaded yet. */
  readonly backupBytes: number;
  /** Free blocks for output. The pool keeps half as much again in large ones. */
  readonly blockPoolBytes: number;
  /** The log in memory, as a rule and while a follower catches up. */
  readonly logBytes: number;
  readonly followerLogBytes: number;
  /** The proposals of other members that wait in a leader. They count as part of its log. */
  readonly forwardedBytes: number;
  /** What a follower may hold that a stalled disk has not stored. It takes twice that, as entries and as records. */
  readonly stallBytes: number;
  /** TLS handshakes at one address. Those of clients also count as connections. */
  readonly handshakeBytes: number;
}

export type MemoryPlan = Capacity & Buffers;

const PROGRAM = 68;
/** A `Map` or `Set` whose entries come and go holds 2^23 of them. This is less than that many leases take. */
const LEASES_MAX = 3040;

/** The upper limits of the buffers are shares of the spare memory, which is the memory above this amount. */
const BASE = 192;
const SPARE_MIN = 64;
/** With too little memory the buffers shrink, down to this share of their least regular size. */
const TIGHTNESS_MIN = 1 / 4;

const YOUNG_HALF_SHARE = 1 / 128;
const YOUNG_HALF_MAX = 8;

/** The least is enough for a few requests of the default maximum size. */
const QUEUE = { share: 1 / 16, min: 8, max: 256, heapShare: 1 / 8 };
/**
 * The size of the request memory budget, in queues. A large request counts until it is answered, so the budget must
 * cover both the requests that are arriving and those that wait in a queue.
 */
const INTAKE_QUEUES = 1.5;
/** Several hundred new connections may each send 64 KiB without a grant, so the upper limit is at least `unasked`. */
const WAITING = { own: 12, freeShare: 1 / 4, unasked: 36 };
/** `own` is enough for a response to make progress. A larger member also reserves a share of the spare memory. */
const RESPONSES = { share: 1 / 2, own: 12, keptShare: 1 / 16, keptMax: 512, freeShare: 0.65 };
const HANDSHAKES = { share: 1 / 8, min: 48 };

/** The caches and the log divide the rest in units of at most this share of the spare memory. */
const UNIT_SHARE = 1 / 16;
const UNIT_MIN = 1;
const RECORD_CACHE = { units: 2, max: 64 };
const EVENT_LOG = { units: 1 / 2, max: 16 };
const BACKUP = { units: 2, max: 64 };
const BLOCK_POOL = { units: 1 / 2, max: 64 };
const CACHE_UNITS = RECORD_CACHE.units + EVENT_LOG.units + BACKUP.units + 1.5 * BLOCK_POOL.units;
const LOG = { units: 1, max: 16 };
const BACKLOG = { units: 1, max: 64 };
const DEFRAGMENTATION = { units: 1, max: 16 };
const FOLLOWER_LOG_UNITS = 4;
/** Two queues hold what four followers of the same size have in progress. The rest of the free memory is left for garbage. */
const FORWARDED = { queues: 2, freeShare: 3 / 4, max: 512 };
/** When the disk resumes, the commit copies the records twice more. A follower takes at least twice what a leader holds back. */
const STALL = { backlogs: 2, freeShare: 3 / 16, max: 128 };

const NOTHING: MemoryUse = { heldBytes: 0, heapBytes: 0, logBytes: 0 };

export function memoryPlan({ bytes, heapBytes, scale = 1 }: Memory, use = NOTHING): MemoryPlan {
  const unitBytes = MIB * scale;
  const [memory, heap] = [bytes / unitBytes, heapBytes / unitBytes];
  const used = {
    held: use.heldBytes / unitBytes,
    heldInHeap: use.heapBytes / unitBytes,
    log: use.logBytes / unitBytes,
    lent: (use.lentBytes ?? 0) / unitBytes,
  };
  const sizes = { ...capacityOf(memory, heap), ...buffersOf(memory, heap, used) };
  if (use.isDefragmenting === true) sizes.recordCacheBytes -= sizes.defragmentationBytes;
  for (const name of Object.keys(sizes) as (keyof MemoryPlan)[])
    sizes[name] = Math.floor(sizes[name] * unitBytes);
  return sizes;
}

/** The plan of a member without a memory limit, as in most simulations. */
export const UNLIMITED_PLAN = Object.fromEntries(
  Object.keys(memoryPlan({ bytes: MIB, heapBytes: MIB, source: 'machine' })).map((name) => [
    name,
    Number.POSITIVE_INFINITY,
  ]),
) as unknown as MemoryPlan;

function capacityOf(memory: number, heap: number): Capacity {
  const data = dataMax(memory);
  const burst = (memory - data) * BURST_SHARE;
  const lasting = lastingMax(heap);
  const heapBurst = Math.min(burst, lasting * HEAP_BURST_SHARE_MAX);
  return {
    memoryBytes: memory,
    heapBytes: heap,
    dataBytes: data,
    graceBytes: (memory - data) * GRACE_SHARE,
    burstBytes: burst,
    leaseBytes: Math.min(LEASES_MAX, lasting - heapBurst),
    heapBurstBytes: heapBurst,
  };
}

type Used = Readonly<Record<'held' | 'heldInHeap' | 'log' | 'lent', number>>;

function buffersOf(memory: number, heap: number, { held, heldInHeap, log, lent }: Used): Buffers {
  const overhead = memory - dataMax(memory);
  const free = Math.max(0, dataMax(memory) - held);
  const spare = Math.max(SPARE_MIN, memory - BASE);
  const spareHeap = Math.max(0, heap - PROGRAM_HEAP);
  const tightness = within(TIGHTNESS_MIN, (overhead - PROGRAM) / (SMALL_OVERHEAD - PROGRAM), 1);

  // V8 doubles a half when it grows.
  const youngHalf = 2 ** Math.floor(Math.log2(within(1, memory * YOUNG_HALF_SHARE, YOUNG_HALF_MAX)));
  const wantedQueue = Math.min(spare * QUEUE.share, spareHeap * QUEUE.heapShare);
  const queue = within(QUEUE.min, wantedQueue, QUEUE.max) * tightness;
  const intake = queue * INTAKE_QUEUES;
  const ownWaiting = WAITING.own * tightness;
  const ownResponses = (RESPONSES.own + Math.min(RESPONSES.keptMax, spare * RESPONSES.keptShare)) * tightness;
  const rest = overhead - PROGRAM - 3 * youngHalf - intake - ownWaiting - ownResponses;
  const ownUnit = Math.max(UNIT_MIN, rest / (CACHE_UNITS + FOLLOWER_LOG_UNITS));

  // The log borrows first, but only what it holds. Without it a follower would need one snapshot after another.
  const ownLog = ownUnit * FOLLOWER_LOG_UNITS;
  const lendable = Math.max(0, free - Math.max(0, log - ownLog));
  const responsesMax = spare * RESPONSES.share;
  const responses = Math.min(responsesMax, ownResponses + lendable * RESPONSES.freeShare);
  const waitingMax = Math.max(WAITING.unasked, intake);
  const waiting = Math.min(waitingMax, ownWaiting + lendable * WAITING.freeShare);
  const unlent = lendable - (responses - ownResponses) - (waiting - ownWaiting);
  const unit = Math.min(spare * UNIT_SHARE, ownUnit + Math.max(0, unlent - lent) / CACHE_UNITS);
  const forwarded = Math.min(free, spareHeap - heldInHeap) * FORWARDED.freeShare;
  const cache = ({ units, max }: { units: number; max: number }): number => Math.min(max, unit * units);

  return {
    programBytes: PROGRAM,
    youngHalfBytes: youngHalf,
    freeBytes: free,
    intakeBytes: intake,
    loanBytes: Math.max(0, unlent),
    queueBytes: queue,
    waitingBytes: waiting,
    waitingBytesMax: waitingMax,
    responseBytes: responses,
    responseBytesMax: responsesMax,
    // etcd holds all its responses in memory, so this is more than it can serve at once.
    responseFileBytes: memory,
    txnHeapBytes: Math.max(UNIT_MIN, (spareHeap - heldInHeap) / 2),
    recordCacheBytes: cache(RECORD_CACHE),
    backlogBytes: cache(BACKLOG),
    defragmentationBytes: cache(DEFRAGMENTATION),
    eventLogBytes: cache(EVENT_LOG),
    backupBytes: cache(BACKUP),
    blockPoolBytes: cache(BLOCK_POOL),
    logBytes: cache(LOG),
    followerLogBytes: Math.min(spare * UNIT_SHARE * FOLLOWER_LOG_UNITS, ownLog + free),
    forwardedBytes: within(queue * FORWARDED.queues, forwarded, FORWARDED.max),
    stallBytes: within(cache(BACKLOG) * STALL.backlogs, free * STALL.freeShare, STALL.max),
    handshakeBytes: Math.max(HANDSHAKES.min, memory * HANDSHAKES.share),
  };
}

function within(least: number, value: number, most: number): number {
  return Math.max(least, Math.min(most, value));
}
