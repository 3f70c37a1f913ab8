/** Issues the certificate with which a user logs in, and prints what its application needs (decision 26). */
import { X509Certificate } from 'node:crypto';
import { accessSync, constants, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { certificateRole } from '../../base/platform/index.ts';
import { shellWord } from '../../base/stdx/index.ts';
import {
  accessFileText,
  authorityPem,
  type ClusterFile,
  isAuthorityOf,
  issueLogin,
} from '../../host/cluster-file/index.ts';
import { connectRpc } from '../../host/node/client/rpc-client.ts';
import { publishContent } from '../../host/node/fs/publish.ts';
import { clusterFileFor } from '../tool/cluster-file-flag.ts';
import { CommandError } from '../tool/command-error.ts';
import { fileProblem } from '../tool/file-problem.ts';
import { badArguments, type Call } from './command.ts';
import { isEtcdError, messageOf } from './failures.ts';

const NAMES = ['client.crt', 'client.key', 'ca.crt', 'access.quoin'] as const;

export class UserCertificate {
  readonly #call: Call;
  readonly #file: ClusterFile;
  readonly #user: string;
  readonly #directory: string;

  /** Throws CommandError. */
  constructor(call: Call, user: string, directory: string) {
    if (directory === '' || directory.startsWith('--'))
      throw badArguments('the directory for the certificate is missing');
    this.#call = call;
    this.#file = clusterFileFor('issuing a certificate', call);
    this.#user = user;
    this.#directory = resolve(directory);
  }

  #path(name: (typeof NAMES)[number]): string {
    return join(this.#directory, name);
  }

  /** Only this user's own certificate of this cluster may be replaced. It then still counts, until it is withdrawn. */
  #refuseOccupied(roles: readonly string[]): void {
    const taken = NAMES.map((name) => this.#path(name)).find(existsSync);
    if (taken === undefined) return;
    try {
      const certificate = new X509Certificate(readFileSync(this.#path('client.crt')));
      if (roles.includes(certificateRole(certificate.serialNumber))) return;
      const isOwn = certificate.toLegacyObject().subject.CN === this.#user;
      if (isOwn && isAuthorityOf(this.#file, certificate.toString(), 'client')) return;
    } catch {
      // What cannot be read is not known to be ours.
    }
    throw new CommandError(`${taken} exists already, and is not of this user. Name another directory`);
  }

  async #inDirectory(work: () => unknown): Promise<void> {
    try {
      await work();
    } catch (error) {
      throw new CommandError(`cannot write to ${this.#directory}: ${fileProblem(error)}`);
    }
  }

  /** Changes nothing in the store, and only creates the directory. `roles` are those that the user holds. */
  async issue(roles: readonly string[], endpoints: readonly string[]): Promise<Issued> {
    this.#refuseOccupied(roles);
    await this.#inDirectory(() => {
      mkdirSync(this.#directory, { recursive: true });
      accessSync(this.#directory, constants.W_OK);
    });
    const { serial, ...pair } = await issueLogin(this.#file, this.#user);
    return { serial, endpoints, tls: { ...pair, ca: await authorityPem(this.#file) } };
  }

  /** Lists the certificate before it writes the files, because those may replace ones that are in use. */
  async install({ serial, endpoints, tls }: Issued): Promise<void> {
    const { auth } = (await this.#call.connect()).rpc;
    await auth.roleAdd({ name: certificateRole(serial) });
    await auth.userGrantRole({ user: this.#user, role: certificateRole(serial) });
    const contents = [tls.cert, tls.key, tls.ca, accessFileText({ endpoints, ...tls })];
    for (const [at, name] of NAMES.entries()) {
      const mode = name.endsWith('.crt') ? 0o644 : 0o600;
      await this.#inDirectory(() => publishContent(this.#path(name), contents[at]!, { mode }));
    }
  }

  /** Logs in at each endpoint, because no member says whether it would take the certificate. */
  async #tryOut({ endpoints, tls }: Issued): Promise<void> {
    const call = this.#call;
    const tryAt = async (endpoint: string): Promise<void> => {
      const client = connectRpc({
        endpoints: [endpoint],
        tls,
        timeoutMs: call.number('command-timeout'),
        openTelemetry: false,
      });
      try {
        await client.rpc.auth.userGet({ name: this.#user });
      } catch (error) {
        if (!isEtcdError(error)) throw error;
        const problem =
          error.reason === 'USER_EMPTY'
            ? 'ignores the certificate. Its member runs release 0.10, has not taken the step "quoin rotate trust", or has TLS settings of its own'
            : `could not be tried with the certificate: ${messageOf(error)}`;
        call.terminal.note(`warning: ${endpoint} ${problem}`);
      } finally {
        client.close();
      }
    };
    await Promise.all(endpoints.map(tryAt));
  }

  /** `heading` is the first sentence. */
  async report(issued: Issued, heading: string, isAdmin: boolean): Promise<void> {
    await this.#tryOut(issued);
    const { serial, endpoints } = issued;
    const [certFile, keyFile, caFile, accessFile] = NAMES.map((name) => this.#path(name)) as [
      string,
      string,
      string,
      string,
    ];
    if (this.#call.format === 'json')
      return this.#call.say(
        JSON.stringify({ endpoints, user: this.#user, serial, caFile, certFile, keyFile, accessFile }),
      );
    const flags = { servers: endpoints.join(), cafile: caFile, certfile: certFile, keyfile: keyFile };
    const lines = [
      `${heading} An application needs:`,
      `Endpoints: ${endpoints.join()}`,
      `CA certificate: ${caFile}\nCertificate: ${certFile}\nKey: ${keyFile}`,
      isAdmin && '\nFor kube-apiserver:',
      ...(isAdmin
        ? Object.entries(flags).map(([name, value]) => `  --etcd-${name}=${shellWord(value)}`)
        : []),
      `\nFor quoinctl, one file has all of that:\n  --cluster-file=${shellWord(accessFile)}`,
      `\nThe certificate does not expire. "quoinctl cert withdraw ${serial}" ends it.`,
      'It works over gRPC. The JSON gateway takes only passwords.',
    ];
    this.#call.say(lines.filter(Boolean).join('\n'));
  }
}

interface Issued {
  readonly serial: string;
  readonly endpoints: readonly string[];
  readonly tls: { readonly ca: string; readonly cert: string; readonly key: string };
}
