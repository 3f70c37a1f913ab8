/** The dialogs that change the members. */
import type { JSX } from '@solidjs/web';
import { createSignal } from 'solid-js';
import type { MemberRow } from '../../../src/admin/console/protocol.ts';
import { shellWord } from '../../../src/base/stdx/index.ts';
import { Confirm, openSheet, Sheet } from '../parts/sheet.tsx';
import { Command, commandLine } from '../parts/small.tsx';
import { call } from '../shell/api.ts';
import { cluster } from '../shell/live.ts';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { ifPromoted, ifRemoved, type Outcome } from './what-if.ts';

type Props = { readonly member: MemberRow };

function outcomeText(outcome: Outcome): string {
  return t(outcome.spare < 0 ? 'after.stops' : outcome.spare === 0 ? 'after.no-spare' : 'after.spare', {
    ...outcome,
  });
}

/** A command that must be sent to one member in particular. */
function commandAt(member: MemberRow | undefined, command: string, operand: string): string {
  const endpoint = `ENDPOINTS=${shellWord(member?.clientUrls[0] ?? 'ENDPOINT')}`;
  return commandLine(command, [operand]).replace(/ENDPOINTS=('[^']*'|\S+)/, () => endpoint);
}

const leader = (): MemberRow | undefined => cluster().members.find(({ state }) => state === 'leader');

export function MakeLeader({ member }: Props): JSX.Element {
  const name = safe(member.name);
  return (
    <Confirm
      title={t('lead.title', { name })}
      command={commandAt(leader(), 'move-leader', member.id)}
      button={t('lead.run')}
      obstacle={
        leader()?.isAddressable === false ? t('lead.elsewhere', { name: safe(leader()!.name) }) : undefined
      }
      run={() => call('moveLeader', { id: member.id }).then(() => t('event.leader', { name }))}
    >
      <p>{t('lead.help')}</p>
    </Confirm>
  );
}

export function Promote({ member }: Props): JSX.Element {
  const name = safe(member.name);
  const run = () => call('promote', { id: member.id }).then(() => t('promote.done', { name }));
  return (
    <Confirm
      title={t('promote.title', { name })}
      command={commandLine('member promote', [member.id])}
      button={t('promote.run')}
      run={run}
    >
      <p>{outcomeText(ifPromoted(cluster()))}</p>
    </Confirm>
  );
}

export function RemoveMember({ member }: Props): JSX.Element {
  const name = safe(member.name);
  const outcome = () => ifRemoved(cluster(), cluster().members.find(({ id }) => id === member.id) ?? member);
  return (
    <Confirm
      title={t('remove.title', { name })}
      command={commandLine('member remove', [member.id])}
      button={t('remove.run')}
      isDangerous
      isReady={outcome().spare >= 0}
      toType={name}
      run={() => call('removeMember', { id: member.id }).then(() => t('event.removed', { name }))}
    >
      <p class={{ 'notice bad': outcome().spare <= 0 }}>{outcomeText(outcome())}</p>
      <p>{t(member.name === cluster().servedBy ? 'remove.self' : 'remove.help')}</p>
    </Confirm>
  );
}

export function AddLearner(): JSX.Element {
  const [name, setName] = createSignal('');
  const [peerUrl, setPeerUrl] = createSignal('');
  const run = async (): Promise<undefined> => {
    const { initialCluster } = await call('addLearner', { name: name(), peerUrl: peerUrl() });
    const flags = {
      name: name(),
      'initial-advertise-peer-urls': peerUrl(),
      'initial-cluster': initialCluster,
      'initial-cluster-state': 'existing',
    };
    openSheet(() => (
      <Sheet title={t('add.done')}>
        <p>{t('add.next')}</p>
        <Command
          line={Object.entries(flags)
            .map(([flag, value]) => `--${flag}=${shellWord(value)}`)
            .join(' ')}
        />
      </Sheet>
    ));
  };
  return (
    <Confirm
      title={t('add.title')}
      command={commandLine(
        'member add',
        [name() || 'NAME'],
        `--learner --peer-urls=${shellWord(peerUrl() || 'URL')}`,
      )}
      button={t('add.run')}
      isReady={name() !== '' && /^https?:\/\/.+:\d+$/.test(peerUrl())}
      run={run}
    >
      <p>{t('add.help')}</p>
      <label class="field">
        {t('add.name')}
        <input autofocus onInput={(event) => setName(event.currentTarget.value)} />
      </label>
      <label class="field">
        {t('add.url')}
        <input
          class="mono"
          placeholder="http://10.0.0.4:2380"
          onInput={(event) => setPeerUrl(event.currentTarget.value)}
        />
      </label>
    </Confirm>
  );
}

/** A snapshot holds every secret and may be many gigabytes, so it does not pass through the browser. */
export function SaveSnapshot(): JSX.Element {
  const source = () => leader() ?? cluster().members.find(({ fileBytes }) => fileBytes !== undefined);
  return (
    <Sheet title={t('snapshot.title')}>
      <p>{t('snapshot.help')}</p>
      <Command line={commandAt(source(), 'snapshot save', 'backup.db')} />
    </Sheet>
  );
}
