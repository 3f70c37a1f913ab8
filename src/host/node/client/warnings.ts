const emitted = new Set<string>();

/** Option names can come from data, so the memory for them is bounded. */
const WARNINGS_MAX = 1000;

/** Emits a process warning, unless the same one was emitted before. */
export function warnOnce(message: string): void {
  if (emitted.has(message) || emitted.size >= WARNINGS_MAX) return;
  emitted.add(message);
  process.emitWarning(message, 'QuoinWarning');
}
