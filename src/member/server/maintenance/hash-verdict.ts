/** Decides who is wrong when members report different hashes for one revision. */

export interface Report {
  readonly id: bigint;
  readonly hash: number;
  readonly isEtcd: boolean;
}

export type Verdict =
  /** This member differs from `others`, which are right. */
  | { readonly kind: 'self'; readonly others: readonly Report[] }
  /** `others` differ from this member. With `hasMajority` most voters agree with it; without, no hash has a majority. */
  | { readonly kind: 'others'; readonly others: readonly Report[]; readonly hasMajority: boolean }
  /** A voter that has not reported could still make a majority against this member. */
  | { readonly kind: 'undecided' };

/** `reports` are the other members' and include one that differs from `own`. */
export function judgeHashes(own: Report, reports: readonly Report[], voters: readonly bigint[]): Verdict {
  const votes = [own, ...reports].filter(({ id }) => voters.includes(id));
  const hasMajority = ({ hash }: Report): boolean =>
    votes.filter((vote) => vote.hash === hash).length > voters.length / 2;
  const others = reports.filter(({ hash }) => hash !== own.hash);
  if (hasMajority(own)) return { kind: 'others', others, hasMajority: true };
  if (others.some(hasMajority)) return { kind: 'self', others: others.filter(hasMajority) };
  if (votes.length < voters.length) return { kind: 'undecided' };
  // In a tie etcd is the reference.
  const etcds = votes.filter(({ isEtcd }) => isEtcd);
  if (etcds.length > 0 && etcds.every(({ hash }) => hash !== own.hash))
    return { kind: 'self', others: etcds };
  return { kind: 'others', others, hasMajority: false };
}
