/** A newcomer's next commands after `npm start`. */
import type { ServerConfig } from '../../host/config/server-config.ts';

export function printNextSteps(config: ServerConfig, dataDir: string, consoleLink: string | undefined): void {
  const url = config.listenClientUrls[0]!;
  const address = `${url.host === 'localhost' ? '127.0.0.1' : url.host}:${url.port}`;
  const endpoint = url.scheme === 'https' ? `https://${address}` : address;
  // This is the tool's default endpoint.
  const named = endpoint === '127.0.0.1:2379' ? '' : ` --endpoints=${endpoint}`;
  // Self-signed certificates have no authority. The owner of a configured certificate knows its authority.
  const isOwn = config.autoTls.clients && config.clientTls.certFile === '';
  const trust = url.scheme !== 'https' ? '' : isOwn ? ' --insecure-skip-tls-verify' : ' --cacert=FILE';
  const curlTrust = trust === '' ? '' : isOwn ? '-k ' : '--cacert FILE ';
  const lines = [
    '',
    `Quoin serves the etcd v3 API on ${endpoint}; its data is in ${dataDir}. In another terminal:`,
    '',
    `  bin/quoinctl${named}${trust} put greeting "hello"`,
    `  bin/quoinctl${named}${trust} get greeting`,
    `  bin/quoinctl${named}${trust} watch --prefix ""`,
    `  bin/quoinctl${named}${trust} top`,
    `  curl ${curlTrust}${url.scheme}://${address}/version`,
    '',
    ...(consoleLink === undefined ? [] : [`Console: ${consoleLink}`, '']),
    'Press Ctrl-C to stop the server. Acknowledged writes are kept.',
    '',
  ];
  console.log(lines.join('\n'));
}
