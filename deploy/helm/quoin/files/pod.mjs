/**
 * The helper in each member's pod, whose image has no shell:
 *
 *   prepare       the init container: waits while the pod is held, and makes a survivor the only member
 *   linger        the preStop hook: keeps this member's vote until the others can find each other
 *   write FILE    saves the standard input
 *   read FILE     prints a file
 *   delete FILE   deletes a file
 *
 * The settings are in a file next to this one, so changing them restarts no pod.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  copyFileSync,
  createReadStream,
  createWriteStream,
  existsSync,
  fsyncSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';

const PAUSE_MS = 250;
const REQUEST_MS = 2000;
/** A peer that is only slow must not be taken for lost. */
const BEFORE_RECOVERY_MS = 10_000;
/** The outage that took the other members may have taken the archive too. */
const ARCHIVE_WAIT_MS = 60_000;

const [, script, command, file] = process.argv;
const { env } = process;
const pod = env.POD_NAME;

/** `members` has the URL of each pod's metrics port. The kubelet updates the file. */
const settings = () => JSON.parse(readFileSync(join(dirname(script), 'settings.json'), 'utf8'));
const others = () => Object.entries(settings().members).filter(([name]) => name !== pod);
const onLoopback = (urls) => urls.replaceAll('//0.0.0.0:', '//127.0.0.1:');
const ownUrl = () => onLoopback(env.ETCD_LISTEN_METRICS_URLS).split(',')[0];

/** Resolves with undefined unless the request succeeds. */
function get(url, timeoutMs = REQUEST_MS) {
  return fetch(url, { signal: AbortSignal.timeout(timeoutMs) })
    .then((response) => response.text().then((text) => (response.ok ? text : undefined)))
    .catch(() => undefined);
}

const isReady = async (url, timeoutMs) => (await get(`${url}/readyz`, timeoutMs)) !== undefined;

/** This does not ask quoinutl, which would take the lock that "copies set-aside" needs. */
function hasLog() {
  const log = env.ETCD_WAL_DIR || join(env.ETCD_DATA_DIR, 'member/wal');
  return existsSync(log) && readdirSync(log).some((name) => name.endsWith('.wal'));
}

async function hold() {
  const isHeld = () => settings().hold.includes(pod);
  if (isHeld()) console.log(`${pod} is held, and does not start until you remove it from recovery.hold.`);
  while (isHeld()) await sleep(PAUSE_MS);
}

/**
 * Pods that are released with their data could form a second cluster while the survivor runs. If a survivor was already
 * named when this pod started, the value may be left over from an earlier recovery, and must not keep the pod down.
 */
async function waitUntilSetAside(atStart) {
  const isOtherNamed = () => {
    const { survivor, index } = settings();
    return survivor !== '' && survivor !== pod && (survivor !== atStart.survivor || index !== atStart.index);
  };
  const mustWait = () => isOtherNamed() && hasLog();
  if (mustWait()) {
    console.log(
      `${pod} still has data, but recovery.survivor is ${settings().survivor}. It waits until you run "quoinutl copies set-aside" here, or clear that value.`,
    );
  }
  while (mustWait()) await sleep(PAUSE_MS);
}

function utl(...words) {
  return execFileSync('quoinutl', words, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
}

const folderFlags = () => [
  `--data-dir=${env.ETCD_DATA_DIR}`,
  ...(env.ETCD_WAL_DIR ? [`--wal-dir=${env.ETCD_WAL_DIR}`] : []),
];

/** The survivor's data, on its volume. If the file is there and the data is not, a recovery was interrupted. */
const survivorFile = (index) => join(env.ETCD_DATA_DIR, `survivor-${index}.db`);

/** The recovered cluster counts its entries anew, and passes the index of values that are left over. */
const doneFile = (index) => `${survivorFile(index)}.done`;

async function reasonNotToRecover(index) {
  for (const [name, url] of others())
    if (await isReady(url, BEFORE_RECOVERY_MS)) return `${name} has a working majority`;
  if (existsSync(doneFile(index))) return `it has already been recovered at index ${index}`;
  if (!hasLog()) return existsSync(survivorFile(index)) ? undefined : 'it has no data';
  try {
    const { inUse } = JSON.parse(utl('copies', 'list', '--write-out=json', ...folderFlags()));
    if (inUse?.index === undefined) return 'it has no data';
    return inUse.index === index ? undefined : `its data is at index ${inUse.index}, not at ${index}`;
  } catch {
    return 'its data cannot be read';
  }
}

/** A copy of the survivor's notes on its backup, which a restore replaces even if it fails. */
const notesFile = (file) => `${file}.notes`;

async function listArchive() {
  const deadline = performance.now() + ARCHIVE_WAIT_MS;
  for (; ; await sleep(8 * PAUSE_MS)) {
    try {
      return JSON.parse(utl('backup', 'list', '--write-out=json'));
    } catch (error) {
      if (performance.now() >= deadline) throw error;
    }
  }
}

/** An explicit bump lets the new cluster continue the archive, so it is given only if that has the survivor's own timeline. */
async function bumpFor(file) {
  if (!env.ETCD_BACKUP_URL) return undefined;
  try {
    const { timeline } = JSON.parse(readFileSync(notesFile(file), 'utf8'));
    if ((await listArchive()).some((each) => each.timeline.split('+')[0] === timeline))
      return utl('backup', 'bump', file).trim();
  } catch (error) {
    console.log(`The survivor cannot be compared with the archive: ${error.message}`);
  }
  console.log(
    'The archive is not known to be of this cluster, so the recovered cluster needs another backup URL.',
  );
  return undefined;
}

/**
 * Restores the survivor's data as a cluster of one. Unlike `--force-new-cluster`, that raises the revision above those of
 * the lost writes. The member runs once on loopback, so its own container never has these settings.
 */
async function recover(index) {
  const file = survivorFile(index);
  if (hasLog()) {
    utl('export', file, '--newest-log', ...folderFlags());
    const notes = join(env.ETCD_DATA_DIR, 'member/backup.json');
    if (existsSync(notes)) copyFileSync(notes, notesFile(file));
    utl('copies', 'set-aside', ...folderFlags());
  }
  const kept = Object.entries(env).filter(([name]) => !/^ETCD_(AUTOPILOT|BACKUP|RESTORE)/.test(name));
  const restoring = {
    ...Object.fromEntries(kept),
    ETCD_RESTORE_FROM: file,
    ETCD_RESTORE_BUMP_REVISION: await bumpFor(file),
    ETCD_INITIAL_CLUSTER: `${env.ETCD_NAME}=${env.ETCD_INITIAL_ADVERTISE_PEER_URLS}`,
    ETCD_INITIAL_CLUSTER_STATE: 'new',
  };
  for (const name of ['CLIENT', 'PEER', 'METRICS'].map((port) => `ETCD_LISTEN_${port}_URLS`))
    restoring[name] = onLoopback(env[name]);
  const member = spawn('quoin', { env: restoring, stdio: 'inherit' });
  const exited = once(member, 'exit');
  while (!(await isReady(ownUrl()))) {
    if (member.exitCode !== null || member.signalCode !== null)
      throw new Error(`The restore of ${file} has failed. The old data is preserved.`);
    await sleep(PAUSE_MS);
  }
  member.kill();
  await exited;
  writeFileSync(doneFile(index), '');
  console.log(`${pod} is now the only member. Pods without data will join it.`);
}

async function prepare() {
  // Process 1 ignores a signal for which it has no handler.
  process.once('SIGTERM', () => process.exit(1));
  const atStart = settings();
  await hold();
  await waitUntilSetAside(atStart);
  const { survivor, index } = settings();
  if (survivor !== pod) return;
  const reason = await reasonNotToRecover(index);
  if (reason === undefined) await recover(index);
  else console.log(`recovery.survivor is ignored, and ${pod} starts as usual, because ${reason}.`);
  if (hasLog()) rmSync(survivorFile(index), { force: true });
}

/** DNS may return a restarted pod's old address for a while. A disruption budget waits neither for that, nor for the end of a detour through this member. */
async function linger() {
  const { lingerMs } = settings();
  const id = /^etcd_server_id\{server_id="(\w+)"/m.exec((await get(`${ownUrl()}/metrics`)) ?? '')?.[1];
  const isSettled = async ([, url]) => {
    const metrics = (await get(`${url}/metrics`)) ?? '';
    const started = /^process_start_time_seconds (\S+)/m.exec(metrics);
    const isRelayed = new RegExp(`^quoin_network_peer_detour\\{.*Via="${id}"`, 'm').test(metrics);
    return !isRelayed && started !== null && Date.now() - 1000 * Number(started[1]) >= lingerMs;
  };
  const deadline = performance.now() + lingerMs;
  while (performance.now() < deadline && (await isReady(ownUrl()))) {
    if ((await Promise.all(others().map(isSettled))).every(Boolean)) return;
    await sleep(4 * PAUSE_MS);
  }
}

async function write() {
  try {
    await pipeline(process.stdin, createWriteStream(`${file}.part`, { mode: 0o600, flush: true }));
    renameSync(`${file}.part`, file);
    fsyncSync(openSync(dirname(file)));
  } finally {
    rmSync(`${file}.part`, { force: true });
  }
}

const COMMANDS =
  file === undefined
    ? { prepare, linger }
    : { write, read: () => pipeline(createReadStream(file), process.stdout), delete: () => rmSync(file) };

try {
  if (!Object.hasOwn(COMMANDS, command)) throw new Error('Give "write FILE", "read FILE" or "delete FILE".');
  await COMMANDS[command]();
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
