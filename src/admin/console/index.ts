export { Console } from './console.js';
export { consoleHandler } from './http.js';
export { offeredLine } from './offered-line.js';
export type { ConsoleRpcs, Observation, Source, Users } from './source.js';
export { factsOfViews } from './view-facts.js';
