/** What happened below a prefix, deletions included. */
import { createMemo, createSignal, type JSX } from 'solid-js';
import { cluster } from '../shell/live.js';
import { go, hrefWith, parameter } from '../shell/route.js';
import { count } from '../texts/format.js';
import { t } from '../texts/index.js';
import { History } from './History.js';

export function ChangesScreen(): JSX.Element {
  const prefix = createMemo(() => parameter('prefix') ?? '');
  /** The newest revision that is shown, or 0 while the list follows the cluster. */
  const upTo = createMemo(() => Math.max(0, Math.floor(Number(parameter('revision'))) || 0));
  const [dragged, setDragged] = createSignal<number>();
  const oldest = () => Math.max(1, cluster().compactRevision);
  const moveTo = (revision: number): void => {
    setDragged(undefined);
    go(hrefWith({ revision: revision === 0 ? undefined : String(revision) }), true);
  };
  const position = () => dragged() ?? (upTo() || cluster().revision);
  return (
    <div class="screen narrow">
      <h1>{t('changes.title')}</h1>
      <div class="card changes-tools">
        <label class="field">
          {t('changes.prefix')}
          <input
            class="mono"
            placeholder={t('range.all')}
            spellcheck={false}
            value={prefix()}
            onChange={(event) => go(hrefWith({ prefix: event.currentTarget.value || undefined }))}
          />
        </label>
        <div class="field">
          <span class="scrub-labels">
            <span>
              {t(cluster().compactRevision > 0 ? 'changes.compacted' : 'changes.first', {
                revision: count(oldest()),
              })}
            </span>
            <span>{t('changes.up-to', { revision: count(position()) })}</span>
          </span>
          <input
            type="range"
            aria-label={t('value.revision')}
            min={oldest()}
            max={cluster().revision}
            value={position()}
            onInput={(event) => setDragged(event.currentTarget.valueAsNumber)}
            onChange={(event) =>
              moveTo(
                event.currentTarget.valueAsNumber >= cluster().revision
                  ? 0
                  : event.currentTarget.valueAsNumber,
              )
            }
          />
        </div>
        <button type="button" onClick={() => moveTo(upTo() === 0 ? cluster().revision : 0)}>
          {t(upTo() === 0 ? 'changes.pause' : 'changes.follow')}
        </button>
      </div>
      <div class="card flush">
        <History scope={{ key: prefix(), isPrefix: true }} before={upTo() === 0 ? 0 : upTo() + 1} />
      </div>
    </div>
  );
}
