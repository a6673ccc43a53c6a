/**
 * Chooses which of a source's addresses is asked next; ./polling.ts decides when. The addresses take turns, and silent ones are skipped: a
 * host without IPv6 may have been given several IPv6 addresses in a row, and between two responses the bound would grow too wide to serve.
 *
 * While all addresses are silent, the fault is probably the host's own uplink. The few requests that the budget allows then go to the
 * addresses that answered last, so that the first request after the uplink's return is answered.
 */

/** One in this many polls goes to a skipped address, to notice when it answers again. */
const POLLS_PER_RETRY = 8;

/** The same for an address that has failed repeatedly, while requests are short. At the other rate, the budget would never refill. */
const POLLS_PER_THRIFTY_RETRY = 32;

/** Number of addresses that are asked while all are silent. One alone may have failed together with the uplink. */
const PROBED = 2;

/** More addresses than a name of time servers has. */
const MAX_HEARD = 16;

export interface Turn {
  readonly address: string;
  /** The address is skipped otherwise, and probably does not answer. */
  readonly isRetry: boolean;
}

export class AddressRotation {
  #addresses: readonly string[] = [];
  /** The address that was asked last. */
  #last: string | null = null;
  /** Addresses whose last request gave no sample, in the order of these requests, and how many in a row gave none. */
  readonly #silent = new Map<string, number>();
  #heard: readonly string[];
  /** Addresses to which the host could not send, since a request last left it. */
  readonly #unroutable = new Set<string>();
  /** Number of polls at which some address was skipped. */
  #skippingPolls = 0;

  /** @param heard from an earlier run */
  constructor(heard: readonly string[]) {
    this.#heard = heard;
  }

  get addresses(): readonly string[] {
    return this.#addresses;
  }

  /** The addresses that have given a sample, the latest first. */
  get heard(): readonly string[] {
    return this.#heard;
  }

  setAddresses(addresses: readonly string[]): void {
    this.#addresses = [...addresses];
    for (const address of this.#silent.keys()) if (!addresses.includes(address)) this.#silent.delete(address);
  }

  /** Those of the addresses that have not left their last request without a sample. */
  answering(addresses: readonly string[]): readonly string[] {
    return addresses.filter((address) => !this.#silent.has(address));
  }

  /** Those of the addresses that have left their last request without a sample, but not the one before. */
  missedOnce(addresses: readonly string[]): readonly string[] {
    return addresses.filter((address) => this.#silent.get(address) === 1);
  }

  answered(address: string, askable: readonly string[]): void {
    // A silence of all addresses says nothing against any one that answered before.
    if (this.answering(askable).length === 0) for (const other of this.#heard) this.#silent.delete(other);
    this.#silent.delete(address);
    this.#heard = [address, ...this.#heard.filter((other) => other !== address)].slice(0, MAX_HEARD);
    this.#unroutable.clear();
  }

  forgetSilence(address: string): void {
    this.#silent.delete(address);
  }

  unanswered(address: string): void {
    this.#failed(address);
    this.#unroutable.clear();
  }

  /** The request could not leave the host. @returns whether another address is left to try instead */
  unsent(address: string, askable: readonly string[]): boolean {
    this.#failed(address);
    this.#unroutable.add(address);
    if (askable.some((other) => !this.#unroutable.has(other))) return true;
    this.#unroutable.clear();
    return false;
  }

  #failed(address: string): void {
    const failures = this.#silent.get(address) ?? 0;
    this.#silent.delete(address);
    this.#silent.set(address, failures + 1);
  }

  /** The addresses that take turns. @param wanted no address is skipped while fewer than this many answer */
  inRotation(askable: readonly string[], wanted: number): readonly string[] {
    const answering = this.answering(askable);
    if (answering.length >= wanted) return answering;
    return answering.length === 0 ? this.likely(askable) : askable;
  }

  /** The addresses that answered last; all of them if none has ever answered. */
  likely(askable: readonly string[]): readonly string[] {
    const heard = this.#heard.filter((address) => askable.includes(address));
    return heard.length > 0 ? heard.slice(0, PROBED) : askable;
  }

  /** Whose turn it is; null if no address may be asked. @param isThrifty requests are short */
  peek(askable: readonly string[], wanted: number, isThrifty: boolean): Turn | null {
    const routable = askable.filter((address) => !this.#unroutable.has(address));
    const candidates = routable.length > 0 ? routable : askable;
    const rotation = this.inRotation(candidates, wanted);
    for (const [address, failures] of this.#silent) {
      const every = isThrifty && failures > 1 ? POLLS_PER_THRIFTY_RETRY : POLLS_PER_RETRY;
      const isSkipped = candidates.includes(address) && !rotation.includes(address);
      if (isSkipped && (this.#skippingPolls + 1) % every === 0) return { address, isRetry: true };
    }
    const address = this.#inOrder().find((next) => rotation.includes(next));
    return address === undefined ? null : { address, isRetry: false };
  }

  /** The turn that `peek` has named is taken. */
  take({ address, isRetry }: Turn, askable: readonly string[], wanted: number): void {
    this.#last = address;
    if (isRetry || this.inRotation(askable, wanted).length < askable.length) this.#skippingPolls++;
  }

  /** The addresses, beginning with the next one. A run begins with an address that is known to answer, and was not the last one asked. */
  #inOrder(): readonly string[] {
    const addresses = this.#addresses;
    const [latest, previous = latest] = this.#heard.filter((address) => addresses.includes(address));
    const first = this.#last === null ? addresses.indexOf(previous ?? '') : addresses.indexOf(this.#last) + 1;
    return first <= 0 ? addresses : [...addresses.slice(first), ...addresses.slice(0, first)];
  }
}
