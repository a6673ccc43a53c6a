/**
 * Asks the nodes whether the log still extends an earlier checkpoint, and whether the log holds the records of given tokens. A positive
 * reply counts only with a proof under a verified checkpoint, which any node may give.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { max, min } from '#base/time/arithmetic.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { HASH_BYTES, leafHash, verifyConsistency, verifyInclusion } from '#evidence/log/merkle.js';
import type { ProvenLeaf } from '#evidence/log/receipt.js';
import { countsFor, tokenListIn } from '#evidence/token-lists.js';
import type { LogView } from '../core/log-watch.js';
import type { TokenEntry } from '../core/tokens/token-entry.js';
import type { ProvenList, Tree } from '../store/proven-lists.js';

/** A node allows 200 calls a second, and the audits need some. */
const PAUSE_MS = 10;
/** Ends the search at a node that invents pages. */
const MAX_PAGES = 2_000;

export interface ListSearch {
  readonly device: string;
  /** The period of the tokens, with both ends. Unit: TAI ns. */
  readonly from: bigint;
  readonly to: bigint;
  /** The first leaf to look at. */
  readonly start: number;
  readonly proofSize: number;
}

export interface ListPage {
  readonly entries: readonly ProvenLeaf[];
  /** `start` of the next page; 0 after the last. */
  readonly next: number;
}

/** Each call gives null if the node does not answer, or does not hold all records. */
export interface Nodes {
  /** The site of each member that audits. */
  readonly sites: () => ReadonlyMap<string, string>;
  readonly prove: (node: string, first: number, second: number) => Promise<readonly Uint8Array[] | null>;
  readonly findLists: (node: string, search: ListSearch) => Promise<ListPage | null>;
}

export type CurrentLog = Pick<LogView, 'device' | 'size' | 'root' | 'measuredAt'>;

export interface LookUp {
  /** Each with only those of its tokens that were sought. */
  readonly found: readonly ProvenList[];
  /** Two sites, or the only one, hold all records and lack these. */
  readonly lost: readonly TokenEntry[];
  readonly undecided: readonly TokenEntry[];
}

interface Sought {
  readonly token: TokenEntry;
  readonly lackedBy: Set<string>;
}

export class LogQuestions {
  readonly log: CurrentLog;
  readonly #nodes: Nodes;
  readonly #firstNode: string;
  /** The nodes that have left a search unanswered. Each further search would wait for them again. */
  readonly #silent = new Set<string>();

  /** @param firstNode the node that has sent the certificate with this log */
  constructor(nodes: Nodes, log: CurrentLog, firstNode: string) {
    this.#nodes = nodes;
    this.log = log;
    this.#firstNode = firstNode;
  }

  /** Whether the log begins with this earlier tree; null if no node gives a proof. */
  async contains({ size, root }: Tree): Promise<boolean | null> {
    if (size >= this.log.size) return size === this.log.size && equalBytes(root, this.log.root);
    for (const [node] of this.#sites()) {
      await delay(PAUSE_MS);
      const path = await this.#nodes.prove(node, size, this.log.size);
      if (path !== null) return verifyConsistency(size, this.log.size, path, root, this.log.root);
    }
    return null;
  }

  /** The size of the largest of these trees that the log provably begins with; 0 if there is none. @param trees of one history, ascending */
  async largestContained(trees: readonly Tree[]): Promise<number> {
    let low = 0;
    let high = trees.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const tree = trees[middle];
      if (tree !== undefined && (await this.contains(tree)) === true) low = middle + 1;
      else high = middle;
    }
    return trees[low - 1]?.size ?? 0;
  }

  async lookUp(tokens: readonly TokenEntry[]): Promise<LookUp> {
    const sites = this.#sites();
    const needed = new Set(sites.map(([, site]) => site)).size > 1 ? 2 : 1;
    const sought = new Map<string, Sought>(
      tokens.map((token) => [hexOf(token.hash), { token, lackedBy: new Set() }]),
    );
    const found: ProvenList[] = [];
    const lost: TokenEntry[] = [];
    for (const [node, site] of sites) {
      if (sought.size === 0 || this.#silent.has(node)) continue;
      const unproven = await this.#search(node, sought, found);
      if (unproven === null) this.#silent.add(node);
      else
        for (const [hash, { token, lackedBy }] of sought) {
          if (unproven.has(hash) || lackedBy.add(site).size < needed) continue;
          sought.delete(hash);
          lost.push(token);
        }
    }
    return { found, lost, undecided: [...sought.values()].map(({ token }) => token) };
  }

  /**
   * Moves the tokens whose record the node proves from `sought` to `found`.
   * @returns the hashes that the node has without a proof, as in a list that is newer than the checkpoint; null if it did not search all
   */
  async #search(node: string, sought: Map<string, Sought>, found: ProvenList[]): Promise<Set<string> | null> {
    const { device, size, root, measuredAt } = this.log;
    const times = [...sought.values()].map(({ token }) => token.time);
    const from = times.reduce(min);
    const to = times.reduce(max);
    const unproven = new Set<string>();
    for (let start = 0, pages = 0; pages < MAX_PAGES; pages++) {
      await delay(PAUSE_MS);
      const page = await this.#nodes.findLists(node, { device, from, to, start, proofSize: size });
      if (page === null) break;
      for (const { leaf, index, path } of page.entries) {
        const held = tokensIn(leaf, device, sought);
        if (held.size === 0) continue;
        const isProven = verifyInclusion(index, size, leafHash(leaf), path, root);
        for (const hash of held.keys())
          if (isProven) sought.delete(hash);
          else unproven.add(hash);
        if (isProven)
          found.push({ leaf: index, size, root, time: measuredAt, tokens: () => [...held.values()] });
      }
      if (page.next === 0 || sought.size === 0) return unproven;
      if (page.next <= start) break;
      start = page.next;
    }
    return null;
  }

  #sites(): readonly (readonly [node: string, site: string])[] {
    const isFirst = ([node]: readonly [string, string]): number => Number(node === this.#firstNode);
    return [...this.#nodes.sites()].sort((a, b) => isFirst(b) - isFirst(a));
  }
}

/** The sought tokens for which this leaf counts as their record, by their hashes. */
function tokensIn(
  leaf: Uint8Array,
  device: string,
  sought: ReadonlyMap<string, Sought>,
): ReadonlyMap<string, TokenEntry> {
  const list = tokenListIn(recordOf(leaf));
  const held = new Map<string, TokenEntry>();
  if (list?.device !== device) return held;
  for (let at = 0; at < list.hashes.length; at += HASH_BYTES) {
    const hash = hexOf(list.hashes.subarray(at, at + HASH_BYTES));
    const token = sought.get(hash)?.token;
    if (token !== undefined && countsFor(list, token.time)) held.set(hash, token);
  }
  return held;
}
