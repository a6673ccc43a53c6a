/**
 * Finds a token's records among the hourly list files of a check. A year of lists can take gigabytes, so only the records of the check's
 * own tokens are kept. A list is read for all those tokens at once, so the order of the documents makes no difference to the cost.
 */

import { hexOf } from '#base/bytes.js';
import { hourOf, type VerifiedTokenLists } from '#evidence/moment/list-file.js';
import { splitByToken } from '#evidence/proof/hourly-list.js';
import { joined, type Source } from '#evidence/proof/sources.js';
import type { TaaPool } from '#evidence/proof/taa-pools.js';
import { tokenHash, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { addTo } from '../documents/names.js';
import type { DocumentFile } from '../documents/source.js';

/** A verified hourly list, and the TAA that has signed it. */
export interface OpenedList {
  readonly by: TaaPool;
  readonly hour: number;
  readonly whole: VerifiedTokenLists;
}

interface KnownList {
  readonly file: DocumentFile;
  readonly by: TaaPool;
  /** By the hexadecimal hash of each token for which the file has been searched. Null once it cannot be read any more. */
  searched: ReadonlyMap<string, VerifiedTokenLists> | null;
}

type TokensByHour = Map<number, Set<string>>;

export class ListIndex {
  readonly #reopen: (file: DocumentFile) => Promise<readonly OpenedList[]>;
  readonly #byHour = new Map<number, KnownList[]>();
  readonly #noted = new Set<string>();
  #findTokens: () => AsyncIterable<TimeStampToken> | readonly TimeStampToken[] = () => [];
  #tokens: Promise<TokensByHour> | undefined;

  /** @param reopen reads and verifies a file again */
  constructor(reopen: (file: DocumentFile) => Promise<readonly OpenedList[]>) {
    this.#reopen = reopen;
  }

  /** @param findTokens yields the tokens of the check. It is called only if a list is needed */
  expect(findTokens: () => AsyncIterable<TimeStampToken>): void {
    this.#findTokens = findTokens;
    this.#tokens = undefined;
  }

  /** Keeps nothing of the list, which is read again when a token of its hour is judged. @param digest tells a copy, which is left out */
  note(file: DocumentFile, { by, hour }: OpenedList, digest: string): void {
    if (this.#noted.has(by.taa.hash + digest)) return;
    this.#noted.add(by.taa.hash + digest);
    addTo(this.#byHour, hour, { file, by, searched: new Map() });
  }

  /** Keeps the records of the check's tokens. @param token the one that is being judged */
  async put(file: DocumentFile, { by, hour, whole }: OpenedList, token: TimeStampToken): Promise<void> {
    const tokens = (await this.#tokensWith(token)).get(hour) ?? new Set();
    addTo(this.#byHour, hour, { file, by, searched: splitByToken(whole, tokens) });
  }

  /** The number of lists of the token's hour. */
  countFor(token: TimeStampToken): number {
    return this.#byHour.get(hourOf(token))?.length ?? 0;
  }

  /** What the lists of the token's hour say about it, for the pool of that TAA. */
  async sourcesFor(token: TimeStampToken, taa: TaaPool): Promise<readonly Source[]> {
    const known = (this.#byHour.get(hourOf(token)) ?? []).filter(({ by }) => by === taa);
    if (known.length === 0) return [];
    const hash = hexOf(tokenHash(token));
    for (const list of known)
      if (list.searched?.has(hash) === false) list.searched = await this.#search(list, token);
    return [{ ...joined([]), lists: known.flatMap(({ searched }) => searched?.get(hash) ?? []) }];
  }

  async #search({ file, by }: KnownList, token: TimeStampToken): Promise<KnownList['searched']> {
    const hour = hourOf(token);
    const tokens = (await this.#tokensWith(token)).get(hour) ?? new Set();
    const list = (await this.#reopen(file)).find((one) => one.by === by && one.hour === hour);
    return list === undefined ? null : splitByToken(list.whole, tokens);
  }

  /** The search may have missed this token. */
  async #tokensWith(token: TimeStampToken): Promise<TokensByHour> {
    const tokens = await (this.#tokens ??= this.#collectTokens());
    addToken(tokens, token);
    return tokens;
  }

  async #collectTokens(): Promise<TokensByHour> {
    const tokens: TokensByHour = new Map();
    for await (const token of this.#findTokens()) addToken(tokens, token);
    return tokens;
  }
}

function addToken(tokens: TokensByHour, token: TimeStampToken): void {
  const ofHour = tokens.get(hourOf(token)) ?? new Set();
  tokens.set(hourOf(token), ofHour.add(hexOf(tokenHash(token))));
}
