/** Converts V8's profiles to the format of pprof. They consist of function names, lines and counts, and hold no data. */
import type { HeapProfiler, Profiler, Runtime } from 'node:inspector';
import {
  Function as Func,
  Line,
  Location,
  Mapping,
  Profile,
  Sample,
  StringTable,
  ValueType,
} from 'pprof-format';
import { sourceLineOf } from '../node/source-lines.ts';

type Kind = readonly [type: string, unit: string];

/** V8 names a method without its class, so the module is prepended, as Go prepends the package. */
function nameOf({ functionName }: Runtime.CallFrame, file: string, line: number): string {
  if (file === '') return functionName || '(native)';
  const module = file
    .replace(/^(.*\/)?node_modules\/|^(.*\/)?src\/|^.*\/dist\//, '')
    .replace(/\.[cm]?[jt]s$/, '');
  return `${module}.${functionName || `func${line}`}`;
}

class ProfileBuilder {
  readonly #strings = new StringTable();
  readonly #functions = new Map<string, Func>();
  readonly #locations = new Map<string, Location>();
  readonly #samples: Sample[] = [];

  /** Returns the ID of a line of a function, by default its first. */
  location(frame: Runtime.CallFrame, bundledLine = frame.lineNumber + 1): number {
    const start = sourceLineOf(frame.url, frame.lineNumber + 1);
    const name = nameOf(frame, start.file, start.line);
    const functionKey = `${name} ${start.line}`;
    const func =
      this.#functions.get(functionKey) ??
      new Func({
        id: this.#functions.size + 1,
        name: this.#strings.dedup(name),
        filename: this.#strings.dedup(start.file),
        startLine: start.line,
      });
    this.#functions.set(functionKey, func);
    // A line of an inlined function belongs to another file.
    const found = sourceLineOf(frame.url, bundledLine);
    const { line } = found.file === start.file ? found : start;
    const key = `${func.id} ${line}`;
    const location =
      this.#locations.get(key) ??
      new Location({
        id: this.#locations.size + 1,
        mappingId: 1,
        line: [new Line({ functionId: func.id, line })],
      });
    this.#locations.set(key, location);
    return Number(location.id);
  }

  /** The stack begins with the innermost function. */
  add(stack: readonly number[], value: readonly number[]): void {
    this.#samples.push(new Sample({ locationId: [...stack], value: [...value] }));
  }

  /** The last kind is shown by default, and `period` is in its unit. */
  encode(kinds: readonly Kind[], period: number, durationMs = 0): Promise<Uint8Array> {
    const strings = this.#strings;
    const types = kinds.map(
      ([type, unit]) => new ValueType({ type: strings.dedup(type), unit: strings.dedup(unit) }),
    );
    const known = { hasFunctions: true, hasFilenames: true, hasLineNumbers: true };
    return new Profile({
      sampleType: types,
      sample: this.#samples,
      mapping: [new Mapping({ id: 1, filename: strings.dedup('quoin'), ...known })],
      location: [...this.#locations.values()],
      function: [...this.#functions.values()],
      stringTable: strings,
      timeNanos: BigInt(Math.round(Date.now() - durationMs)) * 1_000_000n,
      durationNanos: Math.round(durationMs * 1e6),
      periodType: types.at(-1)!,
      period,
    }).encodeAsync();
  }
}

export function cpuProfileBytes(
  { nodes, startTime, endTime }: Profiler.Profile,
  periodMicroseconds: number,
): Promise<Uint8Array> {
  const builder = new ProfileBuilder();
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const periodNanos = periodMicroseconds * 1000;
  const visit = (id: number, callers: readonly number[]): void => {
    const { callFrame, hitCount = 0, positionTicks = [], children = [] } = byId.get(id)!;
    if (callFrame.functionName === '(idle)') return;
    const stack = [builder.location(callFrame), ...callers];
    let left = hitCount;
    for (const { line, ticks } of positionTicks) {
      builder.add([builder.location(callFrame, line), ...callers], [ticks, ticks * periodNanos]);
      left -= ticks;
    }
    if (left > 0) builder.add(stack, [left, left * periodNanos]);
    for (const child of children) visit(child, stack);
  };
  for (const child of nodes[0]?.children ?? []) visit(child, []);
  const kinds: Kind[] = [
    ['samples', 'count'],
    ['cpu', 'nanoseconds'],
  ];
  return builder.encode(kinds, periodNanos, (endTime - startTime) / 1000);
}

/** Much of a member's memory is in buffers, which the sampler does not see. They appear as one entry. */
export function heapProfileBytes(
  { head }: HeapProfiler.SamplingHeapProfile,
  periodBytes: number,
  bufferBytes: number,
): Promise<Uint8Array> {
  const builder = new ProfileBuilder();
  const visit = (node: HeapProfiler.SamplingHeapProfileNode, callers: readonly number[]): void => {
    const stack = [builder.location(node.callFrame), ...callers];
    if (node.selfSize > 0) builder.add(stack, [Math.round(node.selfSize)]);
    for (const child of node.children) visit(child, stack);
  };
  for (const child of head.children) visit(child, []);
  const callFrame = { ...head.callFrame, functionName: '(buffers outside the heap)', url: '' };
  visit({ callFrame, selfSize: bufferBytes, children: [] }, []);
  return builder.encode([['inuse_space', 'bytes']], periodBytes);
}
