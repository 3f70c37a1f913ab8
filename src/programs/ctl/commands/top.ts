import { setTimeout as sleep } from 'node:timers/promises';
import type { ReadStream, WriteStream } from 'node:tty';
import type { RpcClient } from '../../../host/node/client/rpc-client.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Call, type Command, option } from '../command.ts';
import { openInspector } from '../inspection.ts';
import { Observer } from '../observe/observer.ts';
import { openProbe } from '../observe/open-probe.ts';
import { averaged, type Busy, BusyPrefixes } from '../top/busy-prefixes.ts';
import { fit } from '../top/layout.ts';
import { ratesBetween } from '../top/rates.ts';
import { type Sample, takeSample } from '../top/sample.ts';
import { Screen } from '../top/screen.ts';
import { type Frame, frameJson, frameLines } from '../top/view.ts';

const INTERVAL_MS_MIN = 100;
/** The number of busy-prefix samples that are averaged. */
const LOOKS_MAX = 5;
/** The width to use without a terminal. */
const WIDTH_DEFAULT = 120;

export const top: Command = {
  operands: '',
  example: 'top --interval=5s',
  flags: [
    option('interval', 'duration', 2000, 'Time between samples'),
    option('once', 'bool', false, 'Print one sample and exit'),
    option('prefixes', 'bool', true, 'Find the most written prefixes'),
    option('depth', 'uint', 2, 'Number of slash-separated key segments in a prefix'),
  ],
  async run(call) {
    if (call.args.length > 0) throw badArguments('top takes no arguments');
    if (call.number('interval') < INTERVAL_MS_MIN) throw badArguments('--interval must be at least 100ms');
    const client = await call.connect();
    const probe = await openProbe(call);
    const observer = new Observer(probe, await call.endpoints(false));
    const take = () => takeSample(probe, observer);
    const first = await take();
    if (first.members.length === 0) throw new CommandError(`no member responds: ${first.problem}`, 2);
    const quit = new AbortController();
    const stop = AbortSignal.any([call.terminal.stopSignal(), quit.signal]);
    const frames = framesOf(call, client, take, first, stop);
    const screen = screenOf(call, () => quit.abort());
    if (screen === undefined) return printFrames(call, frames);
    screen.open();
    try {
      screen.draw(() => ['Counting...']);
      for await (const frame of frames) screen.draw((width) => frameLines(frame, width));
    } finally {
      screen.close();
    }
  },
};

/** Returns undefined if there is no terminal to draw on. */
function screenOf(call: Call, onQuit: () => void): Screen | undefined {
  const { output, input } = call.terminal;
  const isWindow = (output as WriteStream).isTTY === true && call.format === 'simple' && !call.is('once');
  if (!isWindow) return undefined;
  const keys = (input as ReadStream).isTTY === true ? (input as ReadStream) : undefined;
  return new Screen(output as WriteStream, keys, onQuit);
}

async function printFrames(call: Call, frames: AsyncIterable<Frame>): Promise<void> {
  const width = (call.terminal.output as WriteStream).columns ?? WIDTH_DEFAULT;
  let isFirst = true;
  for await (const frame of frames) {
    const lines = fit(frameLines(frame, width), width, Number.POSITIVE_INFINITY).join('\n');
    call.print({
      simple: (out) => out.line(isFirst ? lines : `\n${lines}`),
      json: () => frameJson(frame),
    });
    isFirst = false;
    if (call.is('once')) return;
  }
}

async function* framesOf(
  call: Call,
  client: RpcClient,
  take: () => Promise<Sample>,
  first: Sample,
  stop: AbortSignal,
): AsyncGenerator<Frame, void> {
  const intervalMs = call.number('interval');
  const busy = new BusyPrefixes(client, await openInspector(call), Math.max(1, call.number('depth')));
  const looks: Busy[] = [];
  let before = first;
  while (!stop.aborted) {
    const looking: Promise<Busy | undefined> = call.is('prefixes')
      ? busy.look(intervalMs, stop)
      : Promise.resolve(undefined);
    await sleep(intervalMs, undefined, { signal: stop }).catch(() => {});
    const look = await looking;
    if (look !== undefined) looks.push(look);
    if (looks.length > LOOKS_MAX) looks.shift();
    if (stop.aborted) return;
    const sample = await take();
    if (stop.aborted) return;
    yield { sample, rates: ratesBetween(before, sample), busy: look && averaged(looks), time: new Date() };
    before = sample;
  }
}
