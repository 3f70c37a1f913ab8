/** Names the cluster, so that production is not taken for staging. */
import type { JSX } from '@solidjs/web';
import { cluster } from '../shell/live.ts';
import { safe } from '../texts/format.ts';
import { t } from '../texts/index.ts';

const ID_DIGITS = 6;

const shortId = (): string => cluster().identity.id.slice(0, ID_DIGITS);

/** Clusters from one template share a name, and differ in their IDs. */
export function clusterTitle(): string {
  return `${safe(cluster().identity.name)} ${shortId()}`.trim();
}

export function ClusterLabel(): JSX.Element {
  const details = () =>
    t('cluster.details', { id: cluster().identity.id || '–', address: safe(cluster().identity.address) });
  return (
    <span class="cluster-label" data-testid="cluster" title={details()}>
      <strong>{safe(cluster().identity.name)}</strong> <span class="mono quiet">{shortId()}</span>
    </span>
  );
}

/** The first line of every dialog. */
export function ClusterLine(): JSX.Element {
  const address = () =>
    cluster().identity.address === cluster().identity.name ? '' : cluster().identity.address;
  return (
    <p class="cluster-line small">
      <span class="quiet">{t('cluster.label')}</span> <ClusterLabel />{' '}
      <span class="quiet">{safe(address())}</span>
    </p>
  );
}
