/** Proves the lists of a list file anew, under checkpoints that outside services have time-stamped (src/verify/answer/outside-date.ts). */

import { latin1Of } from '../../base/bytes.js';
import { commonOf } from '../../state-machine/records/index.js';
import { HOUR, NS_PER_S, type TaiInterval } from '../../time/types.js';
import { withAnchorLine } from '../../verify/log/anchor-lines.js';
import { recordOf } from '../../verify/log/audit-records.js';
import type { Checkpoint } from '../../verify/log/checkpoint.js';
import type { ProvenLeaf } from '../../verify/log/receipt.js';
import { ANCHOR_LATE_AFTER_S } from '../../verify/moment/anchors.js';
import type { TokenListsFile } from '../../verify/moment/list-file.js';
import { USUAL_DELAY } from '../../verify/moment/recording.js';
import { readAnchorRecord, type AnchorRecord } from '../anchors.js';
import { memoize } from './cached-log.js';
import { pastRecords } from './history-queries.js';
import { checkpointIn, fetchProvenLeaf, ProofError } from './leaf-proof.js';
import { firstAt, type LogSource } from './receipt.js';

/** The log is searched in fixed blocks of leaves, so that all tokens of a day share one search, also in a copy without an index. */
const BLOCK = 1 << 16;
/** After an outage the anchor comes late, but within a few leaves. The holder then learns its date. */
const LEAVES_AFTER_DUE = 4_096;

const LATE_AFTER = BigInt(ANCHOR_LATE_AFTER_S) * NS_PER_S;

type Prover = (tree: Checkpoint) => Promise<readonly ProvenLeaf[]>;

export class ListAnchors {
  readonly #log: LogSource;

  constructor(log: LogSource) {
    this.#log = log;
  }

  /** The file of a token under the first anchor of each service. A list that repeats the token after that anchor is left out. @throws RpcError */
  async underEachService(file: TokenListsFile): Promise<readonly TokenListsFile[]> {
    const [first] = file.records;
    const files: TokenListsFile[] = [];
    for (const note of first === undefined ? [] : await this.#notesCovering(file, first)) {
      const anchored = await provenUnder(note, file, (tree) => this.#proveEach(file, tree));
      if (anchored !== null) files.push(anchored);
    }
    return files;
  }

  /**
   * The whole file of a period under one anchor; without a covering anchor, the file as it is. An anchor from after the period is preferred if
   * it is in time. Under an earlier one, verifiers say of a token without a record that its record may still be on its way.
   * @param prove fetches the same lists in pages, because an hour has thousands
   * @throws RpcError
   */
  async underOne(file: TokenListsFile, period: TaiInterval, prove: Prover): Promise<TokenListsFile> {
    const last = file.records.at(-1);
    if (last === undefined) return file;
    const leafAt = (time: bigint): Promise<number> =>
      firstAt(this.#log, time, checkpointIn(file.checkpoint).size);
    const index = Math.max(last.index, await leafAt(period.latest + USUAL_DELAY));
    const [preferred] = await this.#notesCovering(
      file,
      { ...last, index },
      await leafAt(period.earliest + LATE_AFTER),
    );
    const note = preferred ?? (await this.#notesCovering(file, last))[0];
    const anchored = note && (await provenUnder(note, file, prove));
    return anchored?.records.length === file.records.length ? anchored : file;
  }

  /** Oldest first, each with the time-stamps that fit into it. Services that were asked together have stamped the same note. */
  async #notesCovering(
    { checkpoint }: TokenListsFile,
    { index, leaf }: ProvenLeaf,
    before = Infinity,
  ): Promise<readonly Uint8Array[]> {
    const { size } = checkpointIn(checkpoint);
    const due = (commonOf(recordOf(leaf)).time ?? 0n) + LATE_AFTER;
    const end = Math.min(size, before, (await this.#firstOfHour(due / HOUR + 2n, size)) + LEAVES_AFTER_DUE);
    const [services, notes] = [new Set<string>(), new Map<string, Uint8Array>()];
    for (let start = index - (index % BLOCK); start < end; start += BLOCK)
      for (const anchor of await this.#anchorsIn(start, Math.min(start + BLOCK, size))) {
        if (anchor.leaf >= end || anchor.size <= index || services.has(anchor.service)) continue;
        services.add(anchor.service);
        const stamped = latin1Of(anchor.checkpoint);
        const note = withAnchorLine(notes.get(stamped) ?? anchor.checkpoint, anchor.token);
        const alone = note ?? withAnchorLine(anchor.checkpoint, anchor.token);
        if (alone !== null) notes.set(note === null ? anchor.service : stamped, alone);
      }
    return [...notes.values()];
  }

  readonly #firstOfHour = memoize((hour: bigint, size: number) => firstAt(this.#log, hour * HOUR, size));

  readonly #anchorsIn = memoize(
    async (start: number, end: number): Promise<readonly (AnchorRecord & { readonly size: number })[]> => {
      const query = { filter: { type: 'anchor' }, start, end, limit: Infinity, newest: false };
      return (await pastRecords(this.#log, query, () => undefined))
        .flatMap(({ index, leaf }) => readAnchorRecord(index, leaf) ?? [])
        .map((anchor) => ({ ...anchor, size: checkpointIn(anchor.checkpoint).size }));
    },
  );

  async #proveEach({ records }: TokenListsFile, tree: Checkpoint): Promise<readonly ProvenLeaf[]> {
    const proven: ProvenLeaf[] = [];
    for (const { index } of records)
      if (index < tree.size) proven.push(await fetchProvenLeaf(this.#log, index, tree));
    return proven;
  }
}

/** Null if the note is of another log. `taactl audit verify` reports such an anchor. */
async function provenUnder(
  note: Uint8Array,
  file: TokenListsFile,
  prove: Prover,
): Promise<TokenListsFile | null> {
  const tree = checkpointIn(note);
  // Verifiers refuse a checkpoint that comes with later changes of the members.
  const members = tree.membership ? file.members?.slice(0, tree.membership.version) : undefined;
  try {
    return { ...file, checkpoint: note, members, records: await prove(tree) };
  } catch (error) {
    if (error instanceof ProofError) return null;
    throw error;
  }
}
