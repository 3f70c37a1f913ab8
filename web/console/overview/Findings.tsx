/** The findings of `doctor`, and what to do when the cluster rejects the console. */
import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import type { FindingRow } from '../../../src/admin/console/protocol.ts';
import { language } from '../../kit/language.ts';
import { Command, Prose } from '../parts/small.tsx';
import { cluster } from '../shell/live.ts';
import { href } from '../shell/route.ts';
import { chineseFinding } from '../texts/findings.ts';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';

export function Rejection(): JSX.Element {
  return (
    <Show when={cluster().rejection}>
      {(rejection) => (
        <section class="finding error" data-testid="rejection">
          <p>
            <Prose text={t(`refused.${cluster().servedBy ? 'peers' : rejection().kind}-help`)} />
          </p>
          <code class="quiet">{safe(rejection().problem)}</code>
        </section>
      )}
    </Show>
  );
}

/** Problems that are over are folded away. */
export function Findings(props: { readonly severity: FindingRow['severity'] }): JSX.Element {
  const those = (isPast: boolean) =>
    cluster().findings.filter(
      ({ severity, variant }) => severity === props.severity && (variant === 'past') === isPast,
    );
  return (
    <>
      <For each={those(false)}>{(finding) => <Finding finding={finding} />}</For>
      <Show when={those(true).length > 0}>
        <details class="past-findings">
          <summary class="quiet">{t('finding.past', { n: those(true).length })}</summary>
          <div class="stack">
            <For each={those(true)}>{(finding) => <Finding finding={finding} />}</For>
          </div>
        </details>
      </Show>
    </>
  );
}

/** A problem of `doctor` is either a predicate of its subject, or a sentence of its own. */
function titleOf({ code, subjects, problem }: FindingRow, translated: string | undefined): string {
  const text = translated ?? problem;
  if (subjects.length === 0 || code.startsWith('quorum-'))
    return text.replace(/^./, (letter) => letter.toUpperCase());
  const isPredicate = subjects.length === 1 && /^(is|was|has|does|advertises|serves) /.test(problem);
  return `${subjects.join(', ')}${isPredicate ? '' : ':'} ${text}`;
}

function Finding(props: { readonly finding: FindingRow }): JSX.Element {
  const chinese = () => (language() === 'en' ? undefined : chineseFinding(props.finding));
  return (
    <section class={`finding ${props.finding.severity}`} data-testid={`finding-${props.finding.code}`}>
      <h2>
        <span class="tag">{t(`finding.${props.finding.severity}`)}</span>
        {safe(titleOf(props.finding, chinese()?.title))}
      </h2>
      <p>
        <Prose text={chinese()?.remedy ?? safe(`${props.finding.reason} ${props.finding.remedy}`)} />
      </p>
      <For each={props.finding.commands}>{(line) => <Command line={line} />}</For>
      <Show when={/nospace|quota-nearly|fragmented/.test(props.finding.code)}>
        <a href={href('usage')}>{t('finding.see-usage')}</a>
      </Show>
      <Show when={chinese()}>
        <details class="quiet small">
          <summary>{t('finding.original')}</summary>
          <p lang="en">{safe(props.finding.problem)}</p>
        </details>
      </Show>
    </section>
  );
}
