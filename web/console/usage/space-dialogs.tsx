/** The three steps that free space: compact, defragment, and disarm the alarm. */
import type { JSX } from '@solidjs/web';
import { createSignal, For, untrack } from 'solid-js';
import { NumberInput } from '../parts/NumberInput.tsx';
import { Confirm } from '../parts/sheet.tsx';
import { commandLine } from '../parts/small.tsx';
import { call } from '../shell/api.ts';
import { cluster } from '../shell/live.ts';
import { bytes, count, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';

export function Compact(): JSX.Element {
  const [revision, setRevision] = createSignal(untrack(() => cluster().revision));
  const isValid = () =>
    Number.isSafeInteger(revision()) &&
    revision() > cluster().compactRevision &&
    revision() <= cluster().revision;
  const run = () => call('compact', { revision: revision() }).then(() => t('compact.done'));
  return (
    <Confirm
      title={t('compact.title')}
      command={isValid() ? commandLine('compaction', [String(revision())], '--physical') : undefined}
      button={t('compact.run')}
      isDangerous
      isReady={isValid()}
      run={run}
    >
      <NumberInput
        label={t('compact.revision', {
          oldest: count(Math.max(1, cluster().compactRevision)),
          newest: count(cluster().revision),
        })}
        value={revision()}
        onInput={setRevision}
      />
      <p>{t('compact.help')}</p>
    </Confirm>
  );
}

export function Defragment(): JSX.Element {
  const voters = () =>
    cluster().members.filter(({ isLearner, fileBytes }) => !isLearner && fileBytes !== undefined);
  const reachable = () => voters().filter(({ isAddressable }) => isAddressable);
  // The command would also defragment the members that are not listed.
  const isWholeCluster = () => voters().length === cluster().members.length;
  const run = async (): Promise<string> => {
    const members = reachable().map(({ id, name }) => ({ id, name }));
    for (const { id } of members) await call('defragment', { id });
    return t('defragment.done', { names: safe(members.map(({ name }) => name).join(', ')) });
  };
  return (
    <Confirm
      title={t('defragment.title')}
      command={isWholeCluster() ? commandLine('defrag', [], '--cluster') : undefined}
      button={t('defragment.run')}
      isReady={reachable().length > 0}
      run={run}
    >
      <p>{t(cluster().usesRanges ? 'defragment.help-etcd' : 'defragment.help')}</p>
      <ul>
        <For each={voters()}>
          {(member) => (
            <li class={{ quiet: !member.isAddressable }}>
              {t(member.isAddressable ? 'defragment.member' : 'defragment.elsewhere', {
                name: safe(member.name),
                size: bytes(Math.max(0, member.fileBytes! - member.usedBytes!)),
              })}
            </li>
          )}
        </For>
      </ul>
    </Confirm>
  );
}

export function Disarm(): JSX.Element {
  // The command would also disarm CORRUPT.
  const isOnlyAlarm = () => cluster().alarms.every((alarm) => alarm === 'NOSPACE');
  const run = () => call('disarm', {}).then(() => t('disarm.done'));
  return (
    <Confirm
      title={t('disarm.title')}
      command={isOnlyAlarm() ? commandLine('alarm disarm') : undefined}
      button={t('disarm.run')}
      run={run}
    >
      <p>{t('disarm.help')}</p>
    </Confirm>
  );
}
