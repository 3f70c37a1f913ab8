/** Flags and arguments of a command line, by their types. */
import type { ParsedCommand } from './pflag.ts';

export class Arguments {
  readonly #parsed: ParsedCommand;

  constructor(parsed: ParsedCommand) {
    this.#parsed = parsed;
  }

  get args(): readonly string[] {
    return this.#parsed.args;
  }

  /** The number of arguments before `--`. */
  get separatorAt(): number | undefined {
    return this.#parsed.separatorAt;
  }

  text(flag: string): string {
    return this.#parsed.values.get(flag) as string;
  }

  is(flag: string): boolean {
    return this.#parsed.values.get(flag) as boolean;
  }

  number(flag: string): number {
    return this.#parsed.values.get(flag) as number;
  }

  list(flag: string): readonly string[] {
    return this.#parsed.values.get(flag) as readonly string[];
  }

  isGiven(flag: string): boolean {
    return this.#parsed.given.has(flag);
  }
}
