export { Console } from './console.js';
export { consoleHandler } from './http.js';
export type { ConsoleRpcs, Observation, Source, Users } from './source.js';
export { factsOfViews } from './view-facts.js';
