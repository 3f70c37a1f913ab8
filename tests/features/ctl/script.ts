/** Command lines that are run one after another against a cluster of their own, and the words they are made of. */
export type Line =
  | string
  /** With what is typed. */
  | readonly [line: string, input: string]
  | LineOptions;

export interface LineOptions {
  readonly line: string;
  readonly input?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Default: those of the cluster. `from-environment`: the variables name them, and no flag does. */
  readonly endpoints?: string;
  /** The command goes on until its output has this text; then it is interrupted. */
  readonly until?: string;
  /** With it another command's output is looked at: this line's. */
  readonly shownBy?: string;
}

export interface Script {
  /** Default: 1. */
  readonly members?: number;
  /** The members serve by TLS, and ask for certificates. */
  readonly isSecure?: boolean;
  readonly commands: Readonly<Record<string, readonly Line[]>>;
}

export type Step = Required<Omit<LineOptions, 'endpoints' | 'until' | 'shownBy'>> &
  Pick<LineOptions, 'endpoints' | 'until' | 'shownBy'>;

export function stepOf(line: Line): Step {
  if (typeof line === 'string') return { line, input: '', env: {} };
  if ('line' in line) return { input: '', env: {}, ...line };
  return { line: line[0], input: line[1], env: {} };
}

/** As a shell splits them, without escapes. */
export function wordsOf(line: string): string[] {
  return (line.match(/(?:[^\s']|'[^']*')+/g) ?? []).map((word) => word.replaceAll("'", ''));
}
