/**
 * Reads the v2 store in etcd's Raft snapshots. Up to 3.6 it is the authority on the members and the cluster version: the copy in
 * the database can be stale, and etcd 3.5 never reads it.
 */

import { decodeUtf8, encodeUtf8, MalformedError } from '../../../base/stdx/index.ts';
import { Cluster } from '../../membership/index.ts';
import { idOfText } from './effects.ts';
import { memberOf, parseMemberJson } from './member-json.ts';

export interface V2Store {
  readonly cluster: Cluster;
  /** Empty if the members have not agreed on one yet. */
  readonly clusterVersion: string;
  /** The paths of the keys that clients of the v2 API have stored. */
  readonly keys: readonly string[];
}

interface Node {
  readonly Path?: unknown;
  readonly Value?: unknown;
  readonly Children?: Readonly<Record<string, Node | null>> | null;
}

/** Returns undefined for no bytes. Throws MalformedError. */
export function readV2Store(bytes: Uint8Array): V2Store | undefined {
  if (bytes.length === 0) return undefined;
  const root = rootOf(bytes);
  const meta = root.Children?.['0'];
  const cluster = new Cluster();
  for (const [id, node] of childrenOf(meta?.Children?.['members'])) {
    const { peerUrls, isLearner } = jsonOf(node.Children?.['raftAttributes']);
    const attributes = jsonOf(node.Children?.['attributes']);
    cluster.add(memberOf(idOfText(encodeUtf8(id)), { ...attributes, peerUrls, isLearner }));
  }
  for (const [id] of childrenOf(meta?.Children?.['removed_members']))
    cluster.remove(idOfText(encodeUtf8(id)));
  return {
    cluster,
    clusterVersion: textOf(meta?.Children?.['version']),
    keys: leavesOf(root.Children?.['1']),
  };
}

function rootOf(bytes: Uint8Array): Node {
  let root: unknown;
  try {
    root = Object(JSON.parse(decodeUtf8(bytes, 0, bytes.length))).Root;
  } catch {
    throw new MalformedError('the v2 store is not valid JSON');
  }
  if (typeof root !== 'object' || root === null) throw new MalformedError('the v2 store has no root');
  return root;
}

function childrenOf(node: Node | null | undefined): [string, Node][] {
  return Object.entries(node?.Children ?? {}).map(([name, child]) => [name, child ?? {}]);
}

function textOf(node: Node | null | undefined): string {
  return typeof node?.Value === 'string' ? node.Value : '';
}

function jsonOf(node: Node | null | undefined): ReturnType<typeof parseMemberJson> {
  return parseMemberJson(encodeUtf8(textOf(node) || '{}'));
}

function leavesOf(folder: Node | null | undefined): string[] {
  const paths: string[] = [];
  const pending = childrenOf(folder);
  for (const [, node] of pending) {
    if (node.Children === null || node.Children === undefined) paths.push(String(node.Path));
    else for (const child of childrenOf(node)) pending.push(child);
  }
  return paths;
}
