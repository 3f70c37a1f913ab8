/** Each member, and what an operation on it will cost before it is done. */
import type { JSX } from '@solidjs/web';
import { For, Show } from 'solid-js';
import type { MemberRow } from '../../../src/admin/console/protocol.ts';
import { stateText } from '../overview/Ring.tsx';
import { openSheet } from '../parts/sheet.tsx';
import { cluster, hasLeader, isBlind } from '../shell/live.ts';
import { bytes, count, figure, safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';
import { AddLearner, MakeLeader, Promote, RemoveMember, SaveSnapshot } from './member-dialogs.tsx';
import { ifStopped, isUp } from './what-if.ts';

/** The sizes of cluster that the Lab simulates. */
const [LAB_SIZE_MIN, LAB_SIZE_MAX] = [3, 7];

export function MembersScreen(): JSX.Element {
  return (
    <div class="screen narrow">
      <header class="screen-head">
        <h1>
          {t(cluster().voters === 1 ? 'members.title-one' : 'members.title', {
            voters: cluster().voters,
            quorum: cluster().quorum,
          })}
        </h1>
        <Show when={cluster().session.isRoot}>
          <div class="buttons">
            <button type="button" onClick={() => openSheet(SaveSnapshot)}>
              {t('snapshot.button')}
            </button>
            <button
              type="button"
              class="primary"
              disabled={!hasLeader()}
              onClick={() => openSheet(AddLearner)}
            >
              {t('add.button')}
            </button>
          </div>
        </Show>
      </header>
      <For each={cluster().members}>{(member) => <MemberCard member={member} />}</For>
    </div>
  );
}

function whatIf(member: MemberRow): { text: string; isBad: boolean } {
  const outcome = ifStopped(cluster(), member);
  const values = {
    ...outcome,
    name: safe(member.name),
    low: figure(cluster().electionMs / 1000),
    high: figure(cluster().electionMs / 500),
  };
  if (!isUp(member) && isBlind()) return { text: t('what-if.unknown'), isBad: false };
  if (!isUp(member)) return { text: t('what-if.down'), isBad: false };
  if (member.isRelay)
    return { text: t(outcome.spare < 0 ? 'what-if.only-relay' : 'what-if.relay', values), isBad: true };
  if (member.isLearner) return { text: t('what-if.learner', values), isBad: false };
  if (cluster().aliveVoters < cluster().quorum) return { text: t('what-if.survivor', values), isBad: true };
  if (outcome.spare < 0) return { text: t('what-if.stops', values), isBad: true };
  return { text: t(member.state === 'leader' ? 'what-if.leader' : 'what-if.follower', values), isBad: false };
}

function MemberCard(props: { readonly member: MemberRow }): JSX.Element {
  const { member } = props;
  const open = (dialog: (props: { member: MemberRow }) => JSX.Element) => () =>
    openSheet(dialog.bind(undefined, { member: { ...member } }));
  const isSimulated = () =>
    cluster().aliveVoters === cluster().voters &&
    cluster().voters >= LAB_SIZE_MIN &&
    cluster().voters <= LAB_SIZE_MAX &&
    !member.isLearner &&
    !cluster().members.some(({ isRelay }) => isRelay);
  const facts = () => [
    ['ID', member.id],
    [t('members.clients'), safe(member.clientUrls.join(', ')) || '–'],
    [t('members.peers'), safe(member.peerUrls.join(', '))],
    [t('members.file'), member.fileBytes === undefined ? '–' : bytes(member.fileBytes)],
    [t('table.behind'), member.behind === undefined ? '–' : count(member.behind)],
    ...(member.priority === undefined ? [] : [[t('members.priority'), count(member.priority)]]),
    ...member.detours.map(({ to, via }) => [
      t('members.detour'),
      t('members.detour-to', { name: safe(to), relay: safe(via.join(', ')) }),
    ]),
  ];
  return (
    <section class="card stack" data-testid={`member-${member.name}`}>
      <header class="card-head">
        <h2 class="member-title">
          {safe(member.name)} <span class={`tag ${member.state}`}>{stateText(member)}</span>
        </h2>
        <Show when={cluster().session.isRoot && hasLeader()}>
          <div class="buttons">
            <Show when={member.state === 'follower'}>
              <button type="button" onClick={open(member.isLearner ? Promote : MakeLeader)}>
                {t(member.isLearner ? 'promote.button' : 'lead.button')}
              </button>
            </Show>
            <Show when={member.isLearner || cluster().voters > 1}>
              <button type="button" onClick={open(RemoveMember)}>
                {t('remove.button')}
              </button>
            </Show>
          </div>
        </Show>
      </header>
      <p class={['what-if', { 'bad-text': whatIf(member).isBad }]} data-testid="what-if">
        {whatIf(member).text}{' '}
        <Show when={isSimulated()}>
          <a
            href={`lab/?what-if=${cluster().voters},${member.state === 'leader' ? 'leader' : 'follower'}`}
            target="_blank"
            rel="noopener"
          >
            {t('what-if.lab')}
          </a>
        </Show>
      </p>
      <dl class="facts small">
        {facts().map(([name, value]) => (
          <div>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
