/**
 * What a member meets besides faults and clients: small memory that is resized, auto-compaction, an index image, and an
 * administrator who defragments, downloads snapshots and disarms alarms. A seed draws each of them separately.
 */
import { EMPTY_BYTES, encodeUtf8, Prng } from '../../../base/stdx/index.ts';
import type { MemberLimits } from '../../../member/assembly/index.ts';
import { Status } from '../../../rpc/transport/index.ts';
import {
  AlarmAction,
  AlarmRequest,
  AlarmType,
  WatchCreateRequest,
  WatchRequest,
} from '../../../rpc/wire/index.ts';
import type { FaultCounts } from '../fault-counts.ts';
import type { SimCall } from '../sim-call.ts';
import type { SimHost } from '../sim-host.ts';
import { type ClientParts, pickServing } from '../workload/client.ts';
import { memoryFiles } from './memory-files.ts';
import { downloadSnapshot, newChecksum } from './snapshot-client.ts';

const KIB = 1024;
const PLENTY = 1024 * 1024 * KIB;
/** The plan runs at one of these scales, where 512 KiB stand for 128 to 512 MiB. */
const SCALES = [1 / 256, 1 / 512, 1 / 1024];
/** An empty store needs 288 KiB, so at most scales the first size is too small, and the second barely enough. */
const MEMORY_SIZES = [512 * KIB, 640 * KIB, 1024 * KIB, 1024 * KIB, 2048 * KIB, PLENTY];
/** With the small heap, watchers meet its limit before that of the memory. */
const HEAP_SIZES = [512 * KIB, PLENTY];
/** Enough watchers to fill what the data leaves of a small memory. */
const CROWD_WATCHERS = 500;
const SNAPSHOTS_MAX = 5;
/** Mean times between the administrator's actions. */
const ALARM_MS = 1000;
const ACTION_MS = 3000;
/**
 * A member that has stopped serving for lack of memory keeps its small memory for long enough to be restarted, or to be
 * needed for a quorum.
 */
const ENLARGING_CHANCE = 0.1;

export interface MaintenanceOptions {
  readonly hasSmallMemory: boolean;
  readonly autoCompactionMs: number;
  readonly hasIndexImage: boolean;
  readonly defragments: boolean;
  readonly downloadsSnapshots: boolean;
}

const SEED_CHANCE = 0.4;
const PART_CHANCE = 0.6;

/** Returns undefined for a seed without any. The draws are apart from the run's others. */
export function drawMaintenance(seed: number, isForced: boolean): MaintenanceOptions | undefined {
  const prng = new Prng(~seed >>> 0);
  if (!prng.chance(SEED_CHANCE) && !isForced) return undefined;
  return {
    hasSmallMemory: prng.chance(PART_CHANCE) || isForced,
    autoCompactionMs: prng.chance(PART_CHANCE) ? prng.pick([500, 3000]) : 0,
    hasIndexImage: prng.chance(PART_CHANCE),
    defragments: prng.chance(PART_CHANCE),
    downloadsSnapshots: prng.chance(PART_CHANCE),
  };
}

export class Maintenance {
  readonly #options: MaintenanceOptions;
  readonly #parts: ClientParts;
  readonly #counts: FaultCounts;
  readonly #memory = new Map<SimHost, number>();
  #crowd: SimCall | undefined;
  #isStopped = false;

  /** Equips the machines, which must not have started yet. */
  constructor(options: MaintenanceOptions, parts: ClientParts, counts: FaultCounts) {
    this.#options = options;
    this.#parts = parts;
    this.#counts = counts;
    const { prng, hosts } = parts;
    const { autoCompactionMs: periodMs, hasSmallMemory, hasIndexImage, defragments } = options;
    if (hasSmallMemory) parts.session.shortMemory = counts;
    for (const host of hosts) {
      const hasFiles = hasSmallMemory && prng.chance(0.7);
      host.extras = {
        settings: {
          autoCompaction: periodMs > 0 ? { mode: 'periodic', periodMs } : undefined,
          defragmentAboveBytes: defragments ? prng.pick([0, 1]) : 0,
        },
        limits: {
          ...(hasSmallMemory && this.#smallLimits(host)),
          ...(hasIndexImage && { unimagedRecordsMax: 3 }),
        },
        ports: {
          newSha256: newChecksum,
          temporaryFiles: hasFiles
            ? memoryFiles(host.clock, prng, counts, () => !this.#isStopped)
            : undefined,
        },
      };
    }
  }

  #smallLimits(host: SimHost): Partial<MemberLimits> {
    const { prng } = this.#parts;
    this.#memory.set(host, prng.pick(MEMORY_SIZES));
    const [scale, heapBytes] = [prng.pick(SCALES), prng.pick(HEAP_SIZES)];
    return {
      readMemory: () => {
        const bytes = this.#memory.get(host);
        return {
          bytes: bytes ?? PLENTY,
          heapBytes: bytes === undefined ? PLENTY : heapBytes,
          source: 'flag',
          scale,
        };
      },
    };
  }

  start(): void {
    const { hasSmallMemory, defragments, downloadsSnapshots } = this.#options;
    const { prng, session } = this.#parts;
    const counts = this.#counts;
    if (hasSmallMemory) {
      this.#disarm();
      this.#repeat((host) => this.#memory.set(host, prng.pick(MEMORY_SIZES)));
      this.#repeat((host) => this.#moveCrowd(host));
    }
    if (defragments)
      this.#repeat((host) => this.#call(host, 'Defragment', EMPTY_BYTES, () => counts.defragmentations++));
    if (!downloadsSnapshots) return;
    this.#repeat((host) => {
      if (session.snapshots.length < SNAPSHOTS_MAX)
        downloadSnapshot(this.#parts, host, () => counts.snapshotsDownloaded++);
    });
  }

  /** From now on every machine has plenty of memory. Alarms are still disarmed. */
  stop(): void {
    this.#isStopped = true;
    this.#memory.clear();
    this.#crowd?.cancel();
  }

  #repeat(act: (host: SimHost) => void): void {
    const { queue, prng } = this.#parts;
    queue.after(2 * ACTION_MS * prng.float(), 'administrator', () => {
      if (this.#isStopped) return;
      const host = pickServing(this.#parts);
      if (host !== undefined) act(host);
      this.#repeat(act);
    });
  }

  /**
   * Gives more memory to the members that have raised the alarm or have stopped serving for lack of memory, and disarms
   * the alarm.
   */
  #disarm(): void {
    const { queue, prng, hosts } = this.#parts;
    queue.after(2 * ALARM_MS * prng.float(), 'administrator', () => {
      this.#disarm();
      for (const each of hosts)
        if (each.report?.memoryNeededBytes !== undefined && prng.chance(ENLARGING_CHANCE))
          this.#memory.delete(each);
      const host = pickServing(this.#parts);
      if (host === undefined) return;
      for (const { memberId } of host.process!.member.machine.alarms.list(AlarmType.NOSPACE)) {
        for (const each of hosts) if (each.memberId === memberId) this.#memory.delete(each);
        const request = AlarmRequest.toBytes({
          action: AlarmAction.DEACTIVATE,
          memberId,
          alarm: AlarmType.NOSPACE,
        });
        this.#call(host, 'Alarm', request, () => this.#counts.alarmsDisarmed++);
      }
    });
  }

  /** Idle watchers take the memory of a member, so that it refuses or sheds those that are checked. */
  #moveCrowd(host: SimHost): void {
    this.#crowd?.cancel();
    const createRequest = WatchCreateRequest.create({ key: encodeUtf8('idle') });
    const request = WatchRequest.toBytes(WatchRequest.create({ createRequest }));
    let isOpen = false;
    const call: SimCall = host.call('/etcdserverpb.Watch/Watch', request, {
      message: () => {
        if (!isOpen) host.later(0, 'request', addOthers);
        isOpen = true;
        return true;
      },
      end() {},
      lost() {},
    });
    const addOthers = (): void => {
      for (let i = 1; i < CROWD_WATCHERS; i++) call.write(request);
    };
    this.#crowd = call;
  }

  #call(host: SimHost, method: string, request: Uint8Array, onSuccess: () => void): void {
    host.call(`/etcdserverpb.Maintenance/${method}`, request, {
      message: () => true,
      end: (code) => void (code === Status.OK && onSuccess()),
      lost() {},
    });
  }
}
