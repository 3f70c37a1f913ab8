/** Preloaded into a member. Each SIGALRM, which Quoin ignores, advances its monotonic clock by a day. */
const DAY_SECONDS = 86_400;
const { hrtime } = process;
const now = performance.now.bind(performance);
let aheadSeconds = 0;

function shifted([seconds, nanoseconds] = [0, 0]): [number, number] {
  return hrtime([seconds - aheadSeconds, nanoseconds]);
}

process.hrtime = Object.assign(shifted, { bigint: hrtime.bigint });
performance.now = () => now() + aheadSeconds * 1000;
process.on('SIGALRM', () => {
  aheadSeconds += DAY_SECONDS;
});
