import { createInterface } from 'node:readline';

export const canAsk = (): boolean => process.stdin.isTTY === true;

/** Asks on the terminal. The end of the input means no. */
export async function isConfirmed(question: string): Promise<boolean> {
  process.stderr.write(`${question} [y/N] `);
  const lines = createInterface({ input: process.stdin, terminal: false });
  const { value = '' } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return /^\s*y(es)?\s*$/i.test(value);
}
