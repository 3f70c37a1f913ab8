/**
 * How smoothly the Raft Lab runs in Chromium. It fails above its limits, which are several times the goals.
 *
 * usage: npm run bench -- lab
 */
import { LabBrowser, type LabPage } from '../tests/features/lab/page.ts';

const JUMPS = 20;
const LONG_RUN_EVENTS = 100_000;

const medianOf = (sorted: readonly number[]): number => sorted[sorted.length >> 1]!;

async function frameMs(lab: LabPage): Promise<number> {
  const frames = (await lab.page.evaluate(`(async () => {
    const { session } = __lab;
    await session.load({ ...session.script(), size: 7 }, { untilMs: 3000 });
    session.setSpeed(1);
    session.play();
    const frames = [];
    await new Promise((done) => {
      let last = 0;
      const frame = (time) => {
        if (last > 0) frames.push(time - last);
        last = time;
        if (frames.length < 300) requestAnimationFrame(frame);
        else done();
      };
      requestAnimationFrame(frame);
    });
    session.pause();
    return frames.sort((a, b) => a - b);
  })()`)) as number[];
  return medianOf(frames);
}

async function jumpMs(lab: LabPage): Promise<number> {
  const jumps = (await lab.page.evaluate(`(async () => {
    const { session } = __lab;
    await session.load(session.script(), { untilEvent: ${LONG_RUN_EVENTS} });
    const jumps = [];
    for (let i = 0; i < ${JUMPS}; i++) {
      const event = (i * 7919 * 13) % ${LONG_RUN_EVENTS};
      const started = performance.now();
      session.seek(event);
      // Reading a size lays the page out, which is part of what the reader waits for.
      document.body.getBoundingClientRect();
      jumps.push(performance.now() - started);
      if (session.view().event !== event) throw new Error('not there');
      await new Promise((drawn) => requestAnimationFrame(drawn));
    }
    return jumps.sort((a, b) => a - b);
  })()`)) as number[];
  return medianOf(jumps);
}

async function firstMessageMs(lab: LabPage): Promise<number> {
  await lab.page.getByTestId('message').first().waitFor({ state: 'attached' });
  return lab.page.evaluate(
    `performance.now() - performance.getEntriesByType('navigation')[0].domInteractive`,
  );
}

const FIGURES = [
  { name: 'median frame with seven members', measure: frameMs, goalMs: 17, limitMs: 100 },
  { name: 'median jump in 100,000 events', measure: jumpMs, goalMs: 100, limitMs: 500 },
  { name: 'first message after loading', measure: firstMessageMs, goalMs: 1500, limitMs: 7500 },
];

const browser = await LabBrowser.start();
try {
  for (const { name, measure, goalMs, limitMs } of FIGURES) {
    const lab = await browser.open();
    const ms = await measure(lab);
    await lab.close();
    console.log(`${name}: ${ms.toFixed(1)} ms (goal ${goalMs}, limit ${limitMs})`);
    if (ms > limitMs) process.exitCode = 1;
  }
} finally {
  await browser.stop();
}
