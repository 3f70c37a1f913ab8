/** Checks of the options that every client takes, whatever it runs on. */
import { BOOLEAN, isObject, LIMIT, MILLISECONDS, rule, STRING } from './checks/values.ts';

export const CLIENT_RULES = {
  user: rule(
    'an object with the strings name and password',
    (value) => isObject(value) && STRING.accepts(value['name']) && STRING.accepts(value['password']),
  ),
  token: STRING,
  timeoutMs: MILLISECONDS,
  offlineMs: MILLISECONDS,
  dialTimeoutMs: MILLISECONDS,
  autoSyncMs: MILLISECONDS,
  pingIntervalMs: MILLISECONDS,
  pingTimeoutMs: MILLISECONDS,
  pingsWhenIdle: BOOLEAN,
  userAgent: STRING,
  maxSendMessageBytes: LIMIT,
  maxRecvMessageBytes: LIMIT,
};

/** Names that say which keys a client uses, who it is, or how it protects its connections. */
export const CLIENT_CRITICAL =
  `prefix db discovery discoverySrv socketPath path user username password auth token
  tls ssl secure credentials ca cacert cert key caFile certFile keyFile readOnly`.split(/\s+/);
