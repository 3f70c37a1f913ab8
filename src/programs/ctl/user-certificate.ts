/** Issues the certificate with which a user logs in, and prints what its application needs (decision 26). */
import { X509Certificate } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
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
    if (directory === '') throw badArguments('the directory for the certificate is empty');
    this.#call = call;
    this.#file = clusterFileFor('issuing a certificate', call);
    this.#user = user;
    this.#directory = resolve(directory);
  }

  #path(name: (typeof NAMES)[number]): string {
    return join(this.#directory, name);
  }

  /** Only the files of an interrupted command may be replaced. Its certificate is this user's, and is not listed. */
  #refuseOccupied(roles: readonly string[]): void {
    const taken = NAMES.map((name) => this.#path(name)).find(existsSync);
    if (taken === undefined) return;
    const pem = taken === this.#path('client.crt') ? readFileSync(taken) : '';
    if (isAuthorityOf(this.#file, pem, 'client')) {
      const certificate = new X509Certificate(pem);
      const isOwn = certificate.toLegacyObject().subject.CN === this.#user;
      if (isOwn && !roles.includes(certificateRole(certificate.serialNumber))) return;
    }
    throw new CommandError(`${taken} exists already, and may be in use. Name another directory`);
  }

  /** Writes the files, which count only once they are listed. `roles` are those that the user holds. */
  async write(roles: readonly string[], endpoints: readonly string[]): Promise<Written> {
    const [{ serial, cert, key }, ca] = [
      await issueLogin(this.#file, this.#user),
      await authorityPem(this.#file),
    ];
    const contents = [cert, key, ca, accessFileText({ endpoints, ca, cert, key })];
    try {
      this.#refuseOccupied(roles);
      mkdirSync(this.#directory, { recursive: true });
      for (const [at, name] of NAMES.entries())
        await publishContent(this.#path(name), contents[at]!, {
          mode: name.endsWith('.crt') ? 0o644 : 0o600,
        });
    } catch (error) {
      if (error instanceof CommandError) throw error;
      throw new CommandError(`cannot write to ${this.#directory}: ${fileProblem(error)}`);
    }
    return { serial, endpoints, tls: { ca, cert, key } };
  }

  async list({ serial }: Written): Promise<void> {
    const { auth } = (await this.#call.connect()).rpc;
    await auth.roleAdd({ name: certificateRole(serial) });
    await auth.userGrantRole({ user: this.#user, role: certificateRole(serial) });
  }

  /** Logs in at each endpoint, because no member says whether it would take the certificate. */
  async #tryOut({ endpoints, tls }: Written): Promise<void> {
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
  async report(written: Written, heading: string, isAdmin: boolean): Promise<void> {
    await this.#tryOut(written);
    const { serial, endpoints } = written;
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

interface Written {
  readonly serial: string;
  readonly endpoints: readonly string[];
  readonly tls: { readonly ca: string; readonly cert: string; readonly key: string };
}
