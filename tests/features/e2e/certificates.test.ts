/**
 * Certificates as companies, recipes and scripts make them. What is taken, on either side of a connection, is what Go takes:
 * run with QUOIN_TEST_PROGRAM=etcd, the suite shows it.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, test } from 'node:test';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import {
  type CertificateFiles,
  type CertificateOptions,
  eventually,
  freePort,
  httpGet,
  MemberProcess,
  programUnderTest,
  skipWithoutServer,
  TestAuthority,
  tempDir,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';

const program = programUnderTest();
const HOUR_MS = 3_600_000;

type Verdict = 'taken' | 'refused';
type Case = readonly [what: string, expected: Verdict, files: CertificateFiles];

/** Authorities as a bundle has them that has grown over the years. */
class Company {
  readonly folder = tempDir('company');
  readonly bundle = join(this.folder, 'bundle.pem');
  /** Not in the bundle. */
  top!: TestAuthority;
  stranger!: TestAuthority;
  /** Issues, by the word of the top; in the bundle alone. */
  issuing!: TestAuthority;
  /** Two of one name: the second one came when the first one's time ran out. */
  old!: TestAuthority;
  renewed!: TestAuthority;
  department!: TestAuthority;
  /** Not in the bundle, but vouched for by one that is. */
  branch!: TestAuthority;

  static async found(): Promise<Company> {
    const company = new Company();
    company.top = await TestAuthority.make('top');
    company.stranger = await TestAuthority.make('stranger');
    company.issuing = await TestAuthority.make('issuing', { issuer: company.top });
    company.old = await TestAuthority.make('O=etcd');
    company.renewed = await TestAuthority.make('O=etcd');
    company.department = await TestAuthority.make('department', { onlyFor: 'example.com' });
    company.branch = await TestAuthority.make('branch', { issuer: company.old });
    const trusted = [company.issuing, company.old, company.renewed, company.department];
    writeFileSync(company.bundle, trusted.map(({ pem }) => pem).join('\n'));
    return company;
  }
}

/** With the authorities that lead from it to a trusted one. */
async function withChain(
  options: CertificateOptions,
  ...chain: readonly TestAuthority[]
): Promise<CertificateFiles> {
  const files = await chain[0]!.issue(options);
  const own = readFileSync(files.cert, 'utf8');
  writeFileSync(files.cert, [own, ...chain.map(({ pem }) => pem)].join('\n'));
  return files;
}

/** The common settings of servers and clients. `usage` is that of the side that shows it. */
async function casesOf(
  { issuing, old, renewed, department, branch, stranger, top }: Company,
  usage: 'serverAuth' | 'clientAuth',
): Promise<Case[]> {
  const other = usage === 'serverAuth' ? 'clientAuth' : 'serverAuth';
  return [
    ['of an issuing authority without its root', 'taken', await issuing.issue()],
    ['named like its authority', 'taken', await old.issue({ subject: 'O=etcd' })],
    ['of the authority before it was renewed', 'taken', await old.issue()],
    ['of the authority after it was renewed', 'taken', await renewed.issue()],
    ['with the authority between', 'taken', await withChain({}, branch)],
    ['without the authority between', 'refused', await branch.issue()],
    ['with others between that do not matter', 'taken', await withChain({}, branch, stranger, top)],
    ['of an unknown authority', 'refused', await stranger.issue()],
    ['of an unknown authority, which it brings', 'refused', await withChain({}, stranger)],
    [
      'by the recipe of Kubernetes',
      'taken',
      await old.issue({ keyUsages: ['keyEncipherment', 'dataEncipherment'] }),
    ],
    ['for any use', 'taken', await old.issue({ extendedUsages: ['any'] })],
    ['that does not say for what', 'taken', await old.issue({ extendedUsages: [] })],
    ['for this side', 'taken', await old.issue({ extendedUsages: [usage] })],
    ['for the other side', 'refused', await old.issue({ extendedUsages: [other] })],
    ['to sign programs', 'refused', await old.issue({ extendedUsages: ['codeSigning'] })],
    ['for a host that its authority may not vouch for', 'refused', await department.issue()],
    ['that has expired', 'refused', await old.issue({ notAfter: new Date(Date.now() - 1000) })],
    ['of tomorrow', 'refused', await old.issue({ notBefore: new Date(Date.now() + HOUR_MS / 2) })],
  ];
}

describe('certificates', { skip: skipWithoutServer(program) }, () => {
  let company: Company;
  before(async () => {
    company = await Company.found();
  });

  test('client certificates are verified as in Go, and the log gives the reason for a rejection', async () => {
    const server = await company.old.issue();
    const { cert, key } = await company.renewed.issue();
    const member = await MemberProcess.launch(program, {
      tls: { clients: { ca: company.bundle, cert, key } },
      flags: [
        `--cert-file=${server.cert}`,
        `--key-file=${server.key}`,
        `--trusted-ca-file=${company.bundle}`,
        '--client-cert-auth',
      ],
    });
    try {
      for (const [what, expected, files] of await casesOf(company, 'clientAuth')) {
        const response = httpGet(`${member.clientUrl}/version`, WAIT_TIMEOUT_MS, {
          cert: files.cert,
          key: files.key,
        });
        const verdict = await response.then(
          () => 'taken',
          () => 'refused',
        );
        assert.equal(verdict, expected, `a certificate ${what}: ${member.log.slice(-1000)}`);
      }
      for (const reason of [
        'certificate signed by unknown authority',
        'certificate specifies an incompatible key usage',
        'not authorized to sign for this name',
        'certificate has expired or is not yet valid',
      ]) {
        const line = new RegExp(`rejected connection on client endpoint.*${reason}`);
        await eventually(() => line.test(member.log), { details: () => `${line}` });
      }
    } finally {
      await member.kill9();
    }
  });

  test('members are taken by whom connects to them as Go takes them', async () => {
    const spoken = new Set<string>();
    const servers: Server[] = [];
    const own = await company.old.issue();
    const cases: Case[] = [
      ...(await casesOf(company, 'serverAuth')),
      ['for another host', 'refused', await company.old.issue({ hosts: ['elsewhere.example'] })],
      [
        'with the host as common name only',
        'refused',
        await company.old.issue({ commonName: '127.0.0.1', hosts: [] }),
      ],
    ];
    const peers: string[] = [];
    for (const [what, , files] of cases) {
      const options = {
        cert: readFileSync(files.cert),
        key: readFileSync(files.key),
        ALPNProtocols: ['h2', 'http/1.1'],
      };
      // A client that does not trust it sends no request, and at most the reason.
      const server = createServer(options, (socket: TLSSocket) => {
        socket
          .on('error', () => {})
          .once('data', (data: Buffer) => {
            if (/^(GET|POST) /.test(data.toString('latin1'))) spoken.add(what);
          });
      });
      servers.push(server);
      const port = await freePort();
      await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
      peers.push(`p${peers.length}=https://127.0.0.1:${port}`);
    }
    const peerPort = await freePort();
    const member = await MemberProcess.prepare(program, {
      tls: { peers: true },
      peerPort,
      initialCluster: [`m1=https://127.0.0.1:${peerPort}`, ...peers].join(','),
      flags: [
        `--peer-cert-file=${own.cert}`,
        `--peer-key-file=${own.key}`,
        `--peer-trusted-ca-file=${company.bundle}`,
        '--peer-client-cert-auth',
      ],
    });
    const taken = cases.filter(([, expected]) => expected === 'taken').map(([what]) => what);
    try {
      member.spawn();
      await eventually(() => taken.every((what) => spoken.has(what)));
      assert.deepEqual([...spoken].sort(), taken.sort(), member.log.slice(-2000));
    } finally {
      if (member.isRunning) await member.kill9();
      for (const server of servers) server.close();
    }
  });

  test('a member whose certificate is rejected learns why, whichever side connects', async () => {
    const [mine, foreign] = [await company.old.issue(), await company.stranger.issue()];
    const everybody = join(company.folder, 'everybody.pem');
    writeFileSync(everybody, `${company.old.pem}\n${company.stranger.pem}`);
    const ports = [await freePort(), await freePort()] as const;
    const initialCluster = `a=https://127.0.0.1:${ports[0]},b=https://127.0.0.1:${ports[1]}`;
    const prepare = (name: string, peerPort: number, files: CertificateFiles, ca: string) =>
      MemberProcess.prepare(program, {
        name,
        peerPort,
        initialCluster,
        tls: { peers: true },
        flags: [
          `--peer-cert-file=${files.cert}`,
          `--peer-key-file=${files.key}`,
          `--peer-trusted-ca-file=${ca}`,
          '--peer-client-cert-auth',
        ],
      });
    const strict = await prepare('a', ports[0], mine, company.bundle);
    const doubted = await prepare('b', ports[1], foreign, everybody);
    try {
      strict.spawn();
      doubted.spawn();
      if (program === 'quoin') {
        // Members without data wait for each other, so the rest needs a cluster that has run.
        const waiting = /waiting for its peers.*certificate signed by unknown authority/;
        await eventually(() => [strict, doubted].every(({ log }) => waiting.test(log)));
        await strict.kill9();
        strict.addFlags(`--peer-trusted-ca-file=${everybody}`);
        await Promise.all([strict.start(), doubted.waitReady()]);
        for (const member of [strict, doubted]) await member.kill9();
        strict.addFlags(`--peer-trusted-ca-file=${company.bundle}`);
        for (const member of [strict, doubted]) member.spawn();
      }
      const expected = [
        [strict, /rejected connection on peer endpoint.*certificate signed by unknown authority/],
        [doubted, /rejected connection on peer endpoint.*remote error: tls: /],
        ...(program === 'etcd'
          ? []
          : ([
              [strict, /cannot connect to a peer.*certificate signed by unknown authority/],
              [doubted, /cannot connect to a peer.*certificate signed by unknown authority/],
            ] as const)),
      ] as const;
      for (const [member, line] of expected) {
        await eventually(() => line.test(member.log), {
          details: () => `${line} of ${member.name}: ${member.log.slice(-1500)}`,
        });
      }
    } finally {
      for (const member of [strict, doubted]) if (member.isRunning) await member.kill9();
    }
  });
});
