/** The options that Node.js was started with, as one text. Those of the command line come last, because they win. */
export function nodeOptions(): string {
  return [process.env['NODE_OPTIONS'] ?? '', ...process.execArgv].join(' ');
}
