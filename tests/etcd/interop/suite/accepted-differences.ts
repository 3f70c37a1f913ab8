/**
 * The differences that are no fault. Each names the row of docs/reference/compatibility.md that says why,
 * and lets through no more than that row names.
 */

export interface Differing {
  /** The case's. */
  readonly name: string;
  readonly what: string;
  readonly etcd: string;
  readonly quoin: string;
}

export interface AcceptedDifference {
  /** The first cell of the row. */
  readonly row: string;
  readonly accepts: (difference: Differing) => boolean;
}

/** Codes come with an HTTP status through the gateway, and with `{error}` where a stream fails. */
const failure = (code: number, message: string): RegExp =>
  new RegExp(`^(end: )?${code} (\\{error\\} )?${message}( \\[HTTP \\d+\\])?$`);
const isOk = (text: string): boolean => text.startsWith('OK ');
const without = (text: string, ...fields: readonly RegExp[]): string =>
  fields.reduce((rest, field) => rest.replace(field, ''), text);

const NEWER_FIELDS = [
  /"storageVersion":"<version>",/,
  /"dbSizeQuota":"\d+",/,
  /"downgradeInfo":\{[^}]*\},/,
  /"hash_revision":"@[+-]\d+",/,
];

/** The text of a refusal by the names that both use for it. */
const AUTH_TEXTS: Readonly<Record<string, number>> = {
  'user name is empty': 3,
  'invalid auth token': 16,
  'permission denied': 7,
};

export const ACCEPTED_DIFFERENCES: readonly AcceptedDifference[] = [
  {
    row: '`MemberUpdate` of a learner',
    accepts: ({ name, etcd, quoin }) =>
      name === 'learner: update' && without(quoin, /"isLearner":true,/) === etcd,
  },
  {
    row: '`Snapshot`, `Defragment`, `Hash` and `HashKV` without permission',
    accepts: ({ name, etcd, quoin }) =>
      /^permission of: Maintenance\/(Snapshot|Defragment|Hash|HashKV)$/.test(name) &&
      Object.entries(AUTH_TEXTS).some(
        ([text, code]) =>
          failure(2, `auth: ${text}`).test(etcd) && failure(code, `etcdserver: ${text}`).test(quoin),
      ),
  },
  {
    row: 'An open watch or `Observe` whose user loses the permission or gets another password, or that began before auth was enabled',
    accepts: ({ name, etcd, quoin }) =>
      name.endsWith('a running watch loses the rights to it') &&
      etcd.includes('"events"') &&
      /permission denied","canceled":true/.test(quoin),
  },
  {
    row: '`Status` by a user who is not root',
    accepts: ({ what, etcd, quoin }) =>
      what.startsWith('u: Maintenance/Status') &&
      failure(7, 'etcdserver: permission denied').test(etcd) &&
      isOk(quoin),
  },
  {
    row: '`AuthStatus` while auth is enabled',
    accepts: ({ what, etcd, quoin }) =>
      (what.startsWith('status of nobody') || what.includes('Auth/AuthStatus')) &&
      (failure(3, 'etcdserver: user name is empty').test(etcd) ||
        failure(7, 'etcdserver: permission denied').test(etcd)) &&
      isOk(quoin),
  },
  {
    row: 'A token with the prefix `Bearer `',
    accepts: ({ what, etcd, quoin }) =>
      what.startsWith('Bearer') && failure(16, 'etcdserver: invalid auth token').test(etcd) && isOk(quoin),
  },
  {
    row: '`RoleGet` of `root`',
    accepts: ({ what, etcd, quoin }) =>
      what.startsWith('Auth/RoleGet {"role":"root"}') &&
      without(quoin, /,"perm":\[\{"permType":"READWRITE","range_end":"\\u0000"\}\]/) === etcd,
  },
  {
    row: 'An open-ended watch by a user who may read only its first key',
    accepts: ({ name, etcd, quoin }) =>
      name === 'permission: u watches from a on' &&
      etcd.startsWith('{"created":true,') &&
      quoin.startsWith('{"cancel_reason":"rpc error: code = PermissionDenied'),
  },
  {
    row: 'Fields added after 3.5: `storageVersion`, `dbSizeQuota` and `downgradeInfo` of `Status`, `hash_revision` of `HashKV`',
    accepts: ({ etcd, quoin }) => isOk(quoin) && without(quoin, ...NEWER_FIELDS) === etcd,
  },
  {
    row: '`Downgrade` with `CANCEL` when no downgrade is in progress, and the version in responses',
    accepts: ({ name, what, etcd, quoin }) =>
      name.startsWith('maintenance: ') &&
      isOk(quoin) &&
      quoin.includes('"version":"3.5"') &&
      (etcd === quoin.replace('"version":"3.5"', '"version":"<version>"') ||
        (what.includes('CANCEL') && failure(9, 'etcdserver: no inflight downgrade job').test(etcd))),
  },
  {
    row: '`Downgrade` with `ENABLE`, or `CANCEL` of a downgrade in progress',
    accepts: ({ name, etcd, quoin }) =>
      name === 'maintenance: a downgrade, and its end' &&
      failure(14, 'etcdserver: request timed out').test(etcd) &&
      isOk(quoin),
  },
  {
    row: 'A transaction that writes, and also reads at an unavailable revision',
    accepts: ({ what, etcd }) => what === 'afterwards' && etcd === 'the members hold different states',
  },
  {
    row: '`Alarm` with `GET`, and `AuthStatus`, without a leader',
    accepts: ({ name, what, etcd, quoin }) =>
      name.startsWith('without a quorum: ') &&
      /^(Maintenance\/Alarm|Auth\/AuthStatus) /.test(what) &&
      /^4\b/.test(etcd) &&
      failure(14, 'etcdserver: request timed out').test(quoin),
  },
  {
    row: 'JSON with `1.0` for an integer, an unknown name of an enum, or base64 that is unpadded or URL-safe',
    accepts: ({ name, etcd, quoin }) =>
      name.startsWith('gateway: ') &&
      failure(3, '(json: cannot unmarshal number 1.0|unknown value|.*illegal base64) .*').test(etcd) &&
      isOk(quoin),
  },
  {
    row: 'JSON with two fields of one `oneof`',
    accepts: ({ name, quoin }) => name === 'gateway: two members of a oneof' && quoin === '[3,400]',
  },
  {
    row: 'An unknown path below `/v3/`, and a method other than POST',
    accepts: ({ name, etcd, quoin }) =>
      (name === 'gateway: an unknown path' && failure(5, 'Not Found').test(quoin)) ||
      (name.endsWith(' on a path of the gateway') && etcd.startsWith('[405,') && quoin.startsWith('[501,')),
  },
  {
    row: '`KV/RangeStream`',
    accepts: ({ name, etcd }) =>
      name.startsWith('range: as a stream') &&
      failure(12, 'unknown method RangeStream for service etcdserverpb.KV').test(etcd),
  },
];
