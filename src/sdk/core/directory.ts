/**
 * Tracks which nodes a client may connect to, at which addresses, and under which root certificates.
 *
 * Who is a member follows from the signed history of the members, verified against the genesis, and never from a node's word. Addresses are
 * unsigned hints. Invariant: no hint replaces a configured address, or erases the address at which a node last proved its identity. A
 * compromised node therefore cannot cut a client off from the nodes that it has reached before.
 */

import { equalBytes } from '#base/bytes.js';
import { asBytes, decodeMap, orNull } from '#base/cbor-reader.js';
import { encode } from '#base/cbor.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import type { Genesis } from '#evidence/genesis.js';
import { historyOf, laterMembers, readHistory, settledPart } from '#evidence/members/member-history.js';
import type { MembershipStep } from '#evidence/members/membership-chain.js';
import { MAX_MEMBERS, memberOf, membershipOfGenesis, type Membership } from '#evidence/members/membership.js';
import { trustedRoots, verifyDistrustProof } from '#evidence/roots.js';
import type { NodeAddress } from '#platform/wire/messages.js';

const VERSION = 1;

/** Where the SDK reaches one node. */
export interface Endpoint {
  /** Name of the node. Its certificate must have the same name. */
  readonly node: string;
  /** `host:port` of its listener for clients; an IPv6 address in brackets. */
  readonly address: string;
  /** True: when this address fails, the SDK also tries the one that the nodes announce. Default: it uses this address alone. */
  readonly hint?: boolean;
}

export interface DirectoryOptions {
  readonly genesis: Genesis;
  readonly verifier: SignatureVerifier;
  readonly endpoints: readonly Endpoint[];
  /** Whether members that `endpoints` does not name are used. */
  readonly discover: boolean;
  /** Whether a text from a node or from the store can be dialled. */
  readonly isAddress: (text: string) => boolean;
}

interface Addresses {
  /** Where the node last proved its identity by TLS. */
  confirmed: string | undefined;
  /** What another node announced last. */
  announced: string | undefined;
  /** Failures since the last confirmation. Each one selects the next candidate. */
  failures: number;
}

export class Directory {
  readonly #options: DirectoryOptions;
  readonly #addresses = new Map<string, Addresses>();
  #steps: readonly MembershipStep[] = [];
  #membership: Membership;
  #roots: readonly Uint8Array[];
  /** One for each distrusted root. Nothing takes one back, not even a recovery that lost the order. */
  readonly #distrustProofs: Uint8Array[] = [];

  constructor(options: DirectoryOptions) {
    this.#options = options;
    this.#membership = membershipOfGenesis(options.genesis);
    this.#roots = options.genesis.trustAnchors;
  }

  /** The DER roots that are still trusted; null while that is all of the genesis. */
  get remainingRoots(): readonly Uint8Array[] | null {
    return this.#distrustProofs.length === 0 ? null : this.#roots;
  }

  /** The names of the nodes to connect to, the configured ones first. Never empty. */
  get nodes(): readonly string[] {
    const { endpoints, discover } = this.#options;
    const { members, former } = this.#membership;
    const configured = endpoints.map(({ node }) => node);
    // A configured node that the history does not name may have joined since.
    const staying = configured.filter((node) => former.every(({ id }) => id !== node));
    const learnt = members
      .filter(({ id, kind }) => discover && kind === 'full' && this.#candidates(id).length > 0)
      .map(({ id }) => id);
    const nodes = [...new Set([...staying, ...learnt])];
    // Former members cannot get a receipt published, so trying them permits nothing, and the errors name them.
    return nodes.length > 0 ? nodes : configured;
  }

  /** The site of each member that audits. */
  get sites(): ReadonlyMap<string, string> {
    const auditing = this.#membership.members.filter(({ kind }) => kind === 'full');
    return new Map(auditing.map(({ id, site }) => [id, site]));
  }

  get endpoints(): readonly Endpoint[] {
    return this.nodes.map((node) => ({ node, address: this.addressOf(node) }));
  }

  /** The address to dial next. @throws RangeError for a node that was never among `nodes` */
  addressOf(node: string): string {
    const candidates = this.#candidates(node);
    const address = candidates[this.#of(node).failures % candidates.length];
    if (address === undefined) throw new RangeError(`${node} is not among the endpoints`);
    return address;
  }

  /** The TLS key in the order that added the member; null for a member of the genesis, and for an unknown node. */
  tlsKeyOf(node: string): Uint8Array | null {
    return memberOf(this.#membership, node)?.tlsKey ?? null;
  }

  /** Takes in what a node announces. A history that is older than the known one, or does not verify, changes no member. */
  learn(history: Uint8Array, addresses: readonly NodeAddress[]): void {
    this.#follow(history);
    for (const { node, address } of addresses) {
      if (memberOf(this.#membership, node) === undefined || !this.#options.isAddress(address)) continue;
      this.#of(node).announced = address;
    }
  }

  /** @returns whether the bytes prove that a root is distrusted which was trusted until now */
  distrust(proof: Uint8Array): boolean {
    if (this.#distrustProofs.some((known) => equalBytes(known, proof))) return false;
    const { genesis, verifier } = this.#options;
    const key = verifyDistrustProof(proof, trustOfGenesis(genesis), verifier);
    const roots = key === null ? this.#roots : trustedRoots(this.#roots, [key]);
    if (roots.length === this.#roots.length) return false;
    this.#roots = roots;
    this.#distrustProofs.push(proof);
    return true;
  }

  /** The node has proved its identity at this address. */
  confirm(node: string, address: string): void {
    Object.assign(this.#of(node), { confirmed: address, failures: 0 });
  }

  /** The node could not be reached at this address. Several calls that fail together count once. */
  failed(node: string, address: string): void {
    if (address === this.addressOf(node)) this.#of(node).failures += 1;
  }

  /** What is remembered over a restart (docs/reference/formats.md, "What a TSA signs and stores"). */
  encode(): Uint8Array {
    const addresses = this.#membership.members.map(({ id }) => {
      const { confirmed, announced } = this.#of(id);
      return { node: id, confirmed, announced };
    });
    return encode({
      v: VERSION,
      history: historyOf(this.#steps),
      addresses,
      distrusted: this.#distrustProofs,
    });
  }

  /** Inverse of `encode`. History and proofs are verified again. @returns false if the bytes are damaged or of another cluster */
  restore(bytes: Uint8Array): boolean {
    const stored = orNull(() => decodeStored(bytes));
    if (stored === null) return false;
    const proven = stored.distrusted.filter((proof) => this.distrust(proof));
    if (stored.history.length > 0 && !this.#follow(stored.history)) return false;
    const usable = (address: string | undefined): string | undefined =>
      address !== undefined && this.#options.isAddress(address) ? address : undefined;
    for (const { node, confirmed, announced } of stored.addresses)
      this.#addresses.set(node, { confirmed: usable(confirmed), announced: usable(announced), failures: 0 });
    return proven.length === stored.distrusted.length;
  }

  /** @returns whether the history proved a later membership */
  #follow(history: Uint8Array): boolean {
    const { genesis, verifier } = this.#options;
    // An order alone proves nothing: the cluster may have refused it.
    const steps = settledPart(readHistory(history));
    const later = laterMembers(steps, this.#steps, genesis, verifier);
    if (later === null) return false;
    this.#steps = steps;
    this.#membership = later.membership;
    return true;
  }

  #candidates(node: string): readonly string[] {
    const configured = this.#options.endpoints.find((endpoint) => endpoint.node === node);
    if (configured !== undefined && configured.hint !== true) return [configured.address];
    const { confirmed, announced } = this.#of(node);
    return [...new Set([confirmed, configured?.address, announced])].filter((each) => each !== undefined);
  }

  #of(node: string): Addresses {
    const known = this.#addresses.get(node) ?? { confirmed: undefined, announced: undefined, failures: 0 };
    this.#addresses.set(node, known);
    return known;
  }
}

const decodeStored = (bytes: Uint8Array) =>
  decodeMap(
    bytes,
    'MEMBERS',
    (reader) => {
      reader.version(VERSION);
      return {
        history: reader.bytes('history'),
        distrusted: reader.array('distrusted', (value, path) => asBytes(value, {}, path)),
        addresses: reader.maps(
          'addresses',
          (entry) => ({
            node: entry.text('node'),
            confirmed: entry.optionalText('confirmed'),
            announced: entry.optionalText('announced'),
          }),
          MAX_MEMBERS,
        ),
      };
    },
    { maxBytes: 8 << 20, maxDepth: 4 },
  );
