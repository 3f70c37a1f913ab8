import { flag, type ProxyCommand } from './command-line.ts';

export const GATEWAY: ProxyCommand = {
  name: 'gateway',
  summary: 'Forwards TCP connections to the members of a cluster',
  example: '--listen-addr=127.0.0.1:23790 --endpoints=a:2379,b:2379,c:2379',
  flags: [
    flag(
      'endpoints',
      'strings',
      ['127.0.0.1:2379'],
      'Comma-separated endpoints of the members',
      'a:2379,b:2379,c:2379',
    ),
    flag('listen-addr', 'string', '127.0.0.1:23790', 'Address to listen on', '0.0.0.0:23790'),
    flag('retry-delay', 'duration', 60_000, 'Time to wait before retrying an unreachable member', '10s'),
    flag('discovery-srv', 'string', '', 'Domain whose SRV records list the members', 'example.com'),
    flag(
      'discovery-srv-name',
      'string',
      '',
      'Suffix of the SRV service name, to select one of several clusters',
      'orders',
    ),
    flag(
      'insecure-discovery',
      'bool',
      false,
      'Accept insecure SRV records without verifying the members',
      '',
    ),
    flag('trusted-ca-file', 'string', '', 'CA bundle (PEM) used to verify the discovered members', 'ca.pem'),
  ],
};
