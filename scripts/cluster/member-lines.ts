/** The members' logs on a terminal: warnings and changes of state, with names in place of IDs. */
import type { LogLevel } from '../../src/base/platform/index.ts';
import { printable } from '../../src/base/stdx/index.ts';
import { TerminalLog, usesColour } from '../../src/programs/tool/terminal-log.ts';
import type { LogLine } from './log-line.ts';

/** On one machine these only repeat that a member is not running, which the screen says already. */
const ABOUT_ABSENT_PEERS: ReadonlySet<string> = new Set([
  'cannot connect to a peer',
  'failed to send a message to a peer',
  'a peer does not answer',
  'peer became inactive',
]);
/** A member responds with these statuses until it has started and knows its peers. */
const WHILE_STARTING: readonly unknown[] = [404, 503];

export class MemberLines {
  readonly #write: (name: string, line: string) => void;
  readonly #logs = new Map<string, TerminalLog>();
  readonly #nameOfId = new Map<string, string>();

  constructor(write: (name: string, line: string) => void) {
    this.#write = write;
  }

  show(name: string, { record, text, level, serves }: LogLine): void {
    if (record === undefined) return this.#write(name, printable(text));
    if (ABOUT_ABSENT_PEERS.has(record.message) || WHILE_STARTING.includes(record.fields['status'])) return;
    const id = record.fields['local-member-id'];
    if (typeof id === 'string') this.#nameOfId.set(id, name);
    const log = this.#logOf(name);
    log.log(level as LogLevel, record.message, record.fields);
    if (serves) log.started([]);
  }

  #logOf(name: string): TerminalLog {
    const write = (text: string): void => {
      const named = text.replace(/\b[0-9a-f]{12,16}\b/g, (id) => this.#nameOfId.get(id) ?? id);
      for (const line of named.trimEnd().split('\n')) this.#write(name, line);
    };
    const log =
      this.#logs.get(name) ?? new TerminalLog({ write }, { isComplete: false, usesColour: usesColour() });
    this.#logs.set(name, log);
    return log;
  }
}
