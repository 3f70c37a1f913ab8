/** The options that Node.js was started with, on its command line and by its variable, as one text. */
export function nodeOptions(): string {
  return [...process.execArgv, process.env['NODE_OPTIONS'] ?? ''].join(' ');
}
