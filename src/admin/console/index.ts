/**
 * The server side of the web console, whose page is in `web/console`. Both a member and `quoinctl console` run it, and
 * each supplies a `Source` (`source.ts`) through which it reaches the cluster.
 *
 * Start with `protocol.ts`, which defines the calls that the page can make, and `console.ts`, which checks the session
 * and dispatches each call to one of the `*-calls.ts` files. `http.ts` serves the calls and the page's files, and
 * `monitor.ts` observes the cluster for the overview and its charts.
 */
export { Console } from './console.ts';
export { consoleHandler } from './http.ts';
export { offeredLine } from './offered-line.ts';
export type { ConsoleRpcs, Observation, Source, Users } from './source.ts';
export { factsOfViews, type OwnView } from './view-facts.ts';
