import { BlockList, isIP } from 'node:net';
import type { LogSink } from '../../base/platform/index.ts';
import type { ServerConfig } from './server-config.ts';
import { parseMemberUrl } from './urls.ts';

/**
 * With the feature gate SetMemberLocalAddr, a member connects from its first advertised peer address that is neither
 * loopback nor unspecified.
 */
export function localAddressOf(
  { featureGates, advertisePeerUrls }: Pick<ServerConfig, 'featureGates' | 'advertisePeerUrls'>,
  log: LogSink,
): string | undefined {
  if (featureGates.get('SetMemberLocalAddr')?.isOn !== true) return undefined;
  const unsuitable = new BlockList();
  unsuitable.addSubnet('127.0.0.0', 8);
  unsuitable.addAddress('0.0.0.0');
  unsuitable.addRange('::', '::1', 'ipv6');
  const address = advertisePeerUrls
    .map((url) => parseMemberUrl(url).host)
    .find((host) => isIP(host) !== 0 && !unsuitable.check(host, isIP(host) === 4 ? 'ipv4' : 'ipv6'));
  if (address !== undefined) log.log('info', 'setting member local address', { LocalAddr: address });
  else
    log.log('warn', 'unable to set a member local address due to lack of suitable local addresses', {
      'advertise-peer-urls': advertisePeerUrls,
    });
  return address;
}
