/**
 * With which peers a restored member exchanges messages. Until it serves, it admits only those that `restore-guard.ts` has vetted.
 * From then on it admits all but the suspects that `old-members.ts` has not cleared. Any other member admits every peer.
 */
import type { AdmittedPeers } from '../../server/index.ts';

interface PeerState {
  /** Counts until the member serves. `barred` is refused, and becomes `unconfirmed` again if the peer is admitted later. */
  readonly vetting: 'unvetted' | 'unconfirmed' | 'barred' | 'vetted';
  /** Counts once the member serves. A suspect may still have the data from before the restore. */
  readonly standing: 'unlisted' | 'listed' | 'suspect';
  /** The process that was vetted, if it names itself. */
  readonly instance?: string | undefined;
}

export type PeerEvent =
  /** The peer began with the same state, or cannot show how it began. */
  | { readonly kind: 'same' | 'unknown'; readonly instance: string | undefined }
  | { readonly kind: 'refused' | 'confirmed' | 'listed' | 'suspected' | 'cleared' };

const UNSEEN: PeerState = { vetting: 'unvetted', standing: 'unlisted' };
const hasPassed = ({ vetting }: PeerState): boolean => vetting === 'vetted' || vetting === 'unconfirmed';
const needsComparison = ({ vetting }: PeerState): boolean =>
  vetting === 'unconfirmed' || vetting === 'barred';

function nextState(state: PeerState, event: PeerEvent): PeerState {
  switch (event.kind) {
    // The member may already have taken entries from an unconfirmed peer, so only the comparison ends the doubt.
    case 'same':
      return {
        ...state,
        vetting: needsComparison(state) ? 'unconfirmed' : 'vetted',
        instance: event.instance,
      };
    case 'unknown':
      return { ...state, vetting: 'unconfirmed', instance: event.instance };
    case 'refused':
      return { ...state, vetting: needsComparison(state) ? 'barred' : 'unvetted' };
    case 'confirmed':
      return { ...state, vetting: hasPassed(state) ? 'vetted' : 'unvetted' };
    case 'listed':
      return state.standing === 'unlisted' ? { ...state, standing: 'listed' } : state;
    case 'suspected':
      return { ...state, standing: 'suspect' };
    case 'cleared':
      return { ...state, standing: 'listed' };
  }
}

export class PeerAdmission implements AdmittedPeers {
  readonly #states = new Map<bigint, PeerState>();
  readonly #listeners: (() => void)[] = [];
  #isVetting = false;
  /** Derived from the states, and kept because each message consults it. */
  #suspects: readonly bigint[] = [];

  get isVetting(): boolean {
    return this.#isVetting;
  }

  get unconfirmed(): readonly bigint[] {
    return this.#peersThat(needsComparison);
  }

  get suspects(): readonly bigint[] {
    return this.#suspects;
  }

  isVetted(peer: bigint): boolean {
    return hasPassed(this.#stateOf(peer));
  }

  admits(peer: bigint): boolean {
    return this.#isVetting ? this.isVetted(peer) : !this.#suspects.includes(peer);
  }

  admitsInstance(peer: bigint, instance: string): boolean {
    return !this.#isVetting || (this.#stateOf(peer).instance ?? instance) === instance;
  }

  isUnlisted(peer: bigint): boolean {
    return this.#suspects.length > 0 && !this.#isVetting && this.#stateOf(peer).standing === 'unlisted';
  }

  onVetting(listener: () => void): void {
    this.#listeners.push(listener);
  }

  note(peer: bigint, event: PeerEvent): void {
    const state = this.#stateOf(peer);
    const next = nextState(state, event);
    // A leader compares with the first unconfirmed peer, and a newcomer must not take that place.
    if (needsComparison(next) && !needsComparison(state)) this.#states.delete(peer);
    this.#states.set(peer, next);
    this.#suspects = this.#peersThat(({ standing }) => standing === 'suspect');
  }

  beginVetting(): void {
    this.#isVetting = true;
  }

  /** The member has caught up, and has found no difference in its keys. */
  noteConfirmed(): void {
    for (const peer of this.unconfirmed) this.note(peer, { kind: 'confirmed' });
    for (const listener of this.#listeners) listener();
  }

  /** The member serves, so its cluster incarnation tells it whom to refuse. */
  endVetting(): void {
    for (const peer of this.#peersThat(hasPassed)) this.note(peer, { kind: 'cleared' });
    this.#isVetting = false;
    for (const listener of this.#listeners.splice(0)) listener();
  }

  #stateOf(peer: bigint): PeerState {
    return this.#states.get(peer) ?? UNSEEN;
  }

  #peersThat(holds: (state: PeerState) => boolean): bigint[] {
    return [...this.#states].flatMap(([peer, state]) => (holds(state) ? [peer] : []));
  }
}
