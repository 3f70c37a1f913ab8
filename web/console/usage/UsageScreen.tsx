/** What takes the space and the time. */

import { dynamic, type JSX } from '@solidjs/web';
import { createMemo } from 'solid-js';
import { Locks } from '../leases/Locks.tsx';
import { Choice } from '../parts/small.tsx';
import { cluster } from '../shell/live.ts';
import { go, href, parameter } from '../shell/route.ts';
import { t } from '../texts/index.ts';
import { Leases, Watches, Writers } from './activity.tsx';
import { Space } from './Space.tsx';

const TABS = { space: Space, writers: Writers, watches: Watches, leases: Leases, locks: Locks };
const NAMES = Object.keys(TABS) as (keyof typeof TABS)[];

/** A member lists its watches and leases only for the root role. etcd may list the leases for others. */
function isOffered(name: keyof typeof TABS): boolean {
  return cluster().session.isRoot || (name !== 'watches' && (name !== 'leases' || cluster().usesRanges));
}

export function UsageScreen(): JSX.Element {
  const tab = createMemo(() => NAMES.find((name) => name === parameter('tab')) ?? 'space');
  const Tab = dynamic(() => TABS[tab()]);
  return (
    <div class="screen narrow">
      <header class="screen-head">
        <h1>{t(`usage.${tab()}-title`)}</h1>
        <Choice
          label={t('screen.usage')}
          options={NAMES.filter(isOffered)}
          chosen={tab()}
          text={(name) => t(`usage.${name}`)}
          onChoose={(name) => go(href('usage', { tab: name }))}
        />
      </header>
      <Tab />
    </div>
  );
}
