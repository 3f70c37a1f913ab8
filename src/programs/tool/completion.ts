/** Scripts by which shells complete command lines, with the words that may follow each command in them. */

/** The words that may follow `lease` or `lease grant`, by that text. */
type Words = ReadonlyMap<string, readonly string[]>;

interface Named {
  readonly name: string;
}

interface ListedCommand {
  readonly path: readonly string[];
  readonly load: () => Promise<{ readonly flags?: readonly Named[] }>;
}

export interface CompletedProgram {
  readonly name: string;
  readonly catalog: readonly ListedCommand[];
  readonly globalFlags: readonly Named[];
  /** True if `completion --line=LINE` prints further completions. */
  readonly completesLines?: boolean;
}

const SCRIPTS = { bash: bashScript, fish: fishScript, powershell: powershellScript, zsh: zshScript };

export const SHELLS: readonly string[] = Object.keys(SCRIPTS);

/** Undefined for a shell that is not one of {@link SHELLS}. */
export async function completionScript(
  shell: string,
  program: CompletedProgram,
): Promise<string | undefined> {
  if (!SHELLS.includes(shell)) return undefined;
  return SCRIPTS[shell as keyof typeof SCRIPTS](
    program.name,
    await wordsOf(program),
    program.completesLines === true,
  );
}

async function wordsOf({ catalog, globalFlags }: CompletedProgram): Promise<Words> {
  const words = new Map<string, string[]>();
  for (const { path, load } of catalog) {
    for (let length = 0; length < path.length; length++) {
      const group = path.slice(0, length).join(' ');
      const known = words.get(group) ?? [];
      if (!known.includes(path[length]!)) known.push(path[length]!);
      words.set(group, known);
    }
    const { flags = [] } = await load();
    words.set(
      path.join(' '),
      [...flags, ...globalFlags].map(({ name }) => `--${name}`),
    );
  }
  return words;
}

/**
 * Each script goes through the typed words and takes those that lead on to a command, which passes over flags, their values
 * and operands. This is that walk for bash and zsh; it leaves what may follow in `list`.
 */
function walk(words: Words, typed: string): string {
  const cases = [...words]
    .filter(([command]) => command !== '')
    .map(([command, list]) => `      '${command}') list='${list.join(' ')}' ;;`);
  return `  local word found='' list='${words.get('')!.join(' ')}'
  for word in "${typed}"; do
    case "$found$word" in
${cases.join('\n')}
      *) continue ;;
    esac
    found="$found$word "
  done`;
}

/** bash replaces only what follows the last colon or equals sign. Keys are data, so they are quoted and never expanded. */
const BASH_LINE = `  local each typed=\${COMP_LINE:0:COMP_POINT}
  typed=\${typed##*[^\\\\] }
  COMPREPLY=()
  while IFS= read -r each; do
    [[ $each == */ ]] && compopt -o nospace 2>/dev/null
    [[ $typed == [\\'\\"]* ]] && continue
    printf -v each %q "$each"
    COMPREPLY+=("\${each#"\${typed%"\${typed##*[:=]}"}"}")
  done < <("\${COMP_WORDS[0]}" completion --line="\${COMP_LINE:0:COMP_POINT}" 2>/dev/null)
  ((\${#COMPREPLY[@]})) && return
`;

const ZSH_LINE = `  local -a more=(\${(f)"$($words[1] completion --line="\${(j: :)words[1,CURRENT]}" 2>/dev/null)"})
  if (($#more)); then compadd -S '' -- \${(M)more:#*/}; compadd -- \${more:#*/}; return 0; fi
`;

function bashScript(program: string, words: Words, completesLines: boolean): string {
  return `_${program}() {
${completesLines ? BASH_LINE : ''}${walk(words, `\${COMP_WORDS[@]:1:COMP_CWORD-1}`)}
  COMPREPLY=($(compgen -W "$list" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _${program} ${program}`;
}

/** The last line serves both uses: as a file of `fpath`, whose text is the function, and sourced. */
function zshScript(program: string, words: Words, completesLines: boolean): string {
  return `#compdef ${program}
_${program}() {
${completesLines ? ZSH_LINE : ''}${walk(words, `\${(@)words[2,CURRENT-1]}`)}
  compadd -- \${=list} || _files
}
if [[ $funcstack[1] == _${program} ]]; then _${program}; else compdef _${program} ${program}; fi`;
}

function fishScript(program: string, words: Words, completesLines: boolean): string {
  const more = completesLines ? `  ${program} completion --line=(commandline -cp) 2>/dev/null\n` : '';
  const cases = [...words]
    .filter(([command]) => command !== '')
    .map(([command, list]) => `      case '${command}'; set list ${list.join(' ')}`);
  return `function __${program}_words
  set -l found ''
  set -l list ${words.get('')!.join(' ')}
  for word in (commandline -opc)
    switch "$found$word"
${cases.join('\n')}
      case '*'; continue
    end
    set found "$found$word "
  end
  printf '%s\\n' $list
${more}end
complete -c ${program} -a '(__${program}_words)'`;
}

function powershellScript(program: string, words: Words): string {
  const lines = [...words].map(([command, list]) => `    '${command}' = '${list.join(' ')}'`);
  return `Register-ArgumentCompleter -Native -CommandName ${program} -ScriptBlock {
  param($word, $ast, $cursor)
  $words = @{
${lines.join('\n')}
  }
  $found = ''
  foreach ($typed in $ast.CommandElements | Where-Object { $_.Extent.EndOffset -lt $cursor }) {
    $longer = "$found $typed".Trim()
    if ($words.ContainsKey($longer)) { $found = $longer }
  }
  $words[$found].Split(' ') | Where-Object { $_ -like "$word*" }
}`;
}
