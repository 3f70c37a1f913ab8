/**
 * Writes the members as an etcd v2 store, which Raft snapshots still carry. etcd 3.5 reads the members from it, and 3.6
 * must be able to parse it. Ids and times do not matter, but the event queue must have its full length.
 */
import type { Cluster, Member } from '../../membership/index.ts';

const NEVER = '0001-01-01T00:00:00Z';
const EVENTS = 1000;
const STATISTICS = [
  'getsSuccess',
  'getsFail',
  'setsSuccess',
  'setsFail',
  'deleteSuccess',
  'deleteFail',
  'updateSuccess',
  'updateFail',
  'createSuccess',
  'createFail',
  'compareAndSwapSuccess',
  'compareAndSwapFail',
  'compareAndDeleteSuccess',
  'compareAndDeleteFail',
  'expireCount',
  'watchers',
];

interface Node {
  readonly Path: string;
  readonly CreatedIndex: number;
  readonly ModifiedIndex: number;
  readonly ExpireTime: string;
  readonly Value: string;
  readonly Children: Readonly<Record<string, Node>> | null;
}

export function v2StoreOf(cluster: Cluster, clusterVersion: string): string {
  const members = cluster.list().map((member) => memberFolder(member));
  const removed = cluster.removedIds().map((id) => leaf(`/0/removed_members/${id.toString(16)}`, ''));
  const root = folder('/', [
    folder('/0', [
      folder('/0/members', members),
      folder('/0/removed_members', removed),
      leaf('/0/version', clusterVersion),
    ]),
    folder('/1', []),
  ]);
  const queue = { Events: Array(EVENTS).fill(null), Size: 0, Front: 0, Back: 0, Capacity: EVENTS };
  return JSON.stringify({
    Root: root,
    WatcherHub: { EventHistory: { Queue: queue, StartIndex: 0, LastIndex: 0 } },
    CurrentIndex: 0,
    Stats: Object.fromEntries(STATISTICS.map((name) => [name, 0])),
    CurrentVersion: 2,
  });
}

function memberFolder({ id, name, clientUrls, peerUrls, isLearner }: Member): Node {
  const path = `/0/members/${id.toString(16)}`;
  const raft = { peerURLs: peerUrls, ...(isLearner && { isLearner }) };
  const children = [leaf(`${path}/raftAttributes`, JSON.stringify(raft))];
  if (name !== '') {
    const attributes = { name, ...(clientUrls.length > 0 && { clientURLs: clientUrls }) };
    children.unshift(leaf(`${path}/attributes`, JSON.stringify(attributes)));
  }
  return folder(path, children);
}

function folder(path: string, children: readonly Node[]): Node {
  const byName = Object.fromEntries(children.map((child) => [child.Path.split('/').at(-1)!, child]));
  return { ...leaf(path, ''), Children: byName };
}

function leaf(path: string, value: string): Node {
  return {
    Path: path,
    CreatedIndex: 0,
    ModifiedIndex: 0,
    ExpireTime: NEVER,
    Value: value,
    Children: null,
  };
}
