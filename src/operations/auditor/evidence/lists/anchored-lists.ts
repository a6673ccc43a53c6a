/** Proves the lists of a list file anew, under checkpoints that outside services have time-stamped (src/evidence/answer/outside-date.ts). */

import { equalBytes, latin1Of } from '#base/bytes.js';
import { commonOf } from '#state-machine/records/index.js';
import { HOUR, NS_PER_S, type TaiInterval } from '#base/time/types.js';
import { anchorsInNote, withAnchorLine } from '#evidence/log/anchor-lines.js';
import { recordOf } from '#evidence/log/audit-records.js';
import type { Checkpoint } from '#evidence/log/checkpoint.js';
import type { ProvenLeaf } from '#evidence/log/receipt.js';
import { ANCHOR_LATE_AFTER_S } from '#evidence/moment/anchors.js';
import type { TokenListsFile } from '#evidence/moment/list-file.js';
import { USUAL_DELAY } from '#evidence/moment/recording.js';
import { readAnchorRecord, type AnchorRecord } from '../../anchors.js';
import { memoize } from '../cached-log.js';
import { checkpointIn, fetchProvenLeaf, ProofError } from '../leaf-proof.js';
import { scanning, WHOLE_LOG } from '../../scanning.js';
import { findRecords, type Log } from '../../../cluster-client/log/log.js';

/** The log is searched in fixed blocks of leaves, so that all tokens of a day share one search, also in a copy without an index. */
const BLOCK = 1 << 16;
/** After an outage the anchor comes late, but within a few leaves. The holder then learns its date. */
const LEAVES_AFTER_DUE = 4_096;

const LATE_AFTER = BigInt(ANCHOR_LATE_AFTER_S) * NS_PER_S;

type Prover = (tree: Checkpoint) => Promise<readonly ProvenLeaf[]>;

interface FoundAnchor extends AnchorRecord {
  /** Of the tree that it stamps. */
  readonly size: number;
  /** Cluster time of its record. */
  readonly time: bigint;
}

/** A checkpoint that carries the time-stamps of these services. */
interface StampedNote {
  readonly note: Uint8Array;
  readonly size: number;
  readonly services: ReadonlySet<string>;
}

const timeOf = (leaf: Uint8Array): bigint => commonOf(recordOf(leaf)).time ?? 0n;

/** Oldest first. Services that were asked together have stamped the same note; a time-stamp that no longer fits into it gets a copy. */
function stampedNotes(anchors: readonly FoundAnchor[]): readonly StampedNote[] {
  const notes = new Map<string, StampedNote>();
  for (const { service, checkpoint, token, size } of anchors) {
    const stamped = latin1Of(checkpoint);
    const shared = notes.get(stamped);
    if (shared?.services.has(service) === true) continue;
    const joined = withAnchorLine(shared?.note ?? checkpoint, token);
    const alone = joined === null ? withAnchorLine(checkpoint, token) : null;
    if (joined !== null)
      notes.set(stamped, { note: joined, size, services: new Set([...(shared?.services ?? []), service]) });
    if (alone !== null)
      notes.set(`${service} ${stamped}`, { note: alone, size, services: new Set([service]) });
  }
  return [...notes.values()];
}

export class ListAnchors {
  readonly #log: Log;

  constructor(log: Log) {
    this.#log = log;
  }

  /** The file of a token under the first anchor of each service. A list that repeats the token after that anchor is left out. @throws RpcError */
  async underEachService(file: TokenListsFile): Promise<readonly TokenListsFile[]> {
    const [first] = file.records;
    const covering = first === undefined ? [] : await this.#covering(file, first);
    const firstOfEach = covering.filter(
      (anchor) => covering.find(({ service }) => service === anchor.service) === anchor,
    );
    const files: TokenListsFile[] = [];
    for (const { note } of stampedNotes(firstOfEach)) {
      const anchored = await provenUnder(note, file, (tree) => this.#proveEach(file, tree));
      if (anchored !== null) files.push(anchored);
    }
    return files;
  }

  /**
   * The whole file of a period under one checkpoint; without a covering anchor, the file as it is. Of the timely checkpoints, it is the one that
   * most services stamped, because a holder may trust only one of them. Among equals, one from after the period is preferred. Under an earlier
   * one, verifiers say of a token without a record that its record may still be on its way.
   * @param prove fetches the same lists in pages, because an hour has thousands
   * @param service the only one whose anchors count
   * @throws RpcError
   */
  async underOne(
    file: TokenListsFile,
    period: TaiInterval,
    prove: Prover,
    service?: string,
  ): Promise<TokenListsFile> {
    const all = await this.#coveringAll(file);
    const covering = all.filter((anchor) => service === undefined || anchor.service === service);
    const [first] = covering;
    if (first === undefined) return file;
    const timely = stampedNotes(covering.filter(({ time }) => time < period.earliest + LATE_AFTER));
    const end = await this.#log.firstAt(period.latest + USUAL_DELAY, checkpointIn(file.checkpoint).size);
    const [best] = timely.toSorted(
      (a, b) => b.services.size - a.services.size || Number(b.size > end) - Number(a.size > end),
    );
    // Otherwise the first one, which may still be in time for the later tokens of the period.
    const note = (best ?? stampedNotes(covering.filter(({ size }) => size === first.size))[0])?.note;
    const anchored = note && (await provenUnder(note, file, prove));
    return anchored?.records.length === file.records.length ? anchored : file;
  }

  /**
   * The services that stamped all lists of the file in time for some token of the period, and whether the file carries an anchor of each that
   * is in time for as many tokens as any.
   * @param published a later checkpoint than the file's own, which may be that of an anchor
   */
  async servicesOf(
    file: TokenListsFile,
    period: TaiInterval,
    published: Uint8Array,
  ): Promise<ReadonlyMap<string, { readonly isCarried: boolean }>> {
    const carried = anchorsInNote(file.checkpoint);
    const services = new Map<string, { readonly isCarried: boolean }>();
    for (const { service, time, token } of await this.#coveringAll({ ...file, checkpoint: published })) {
      const known = services.get(service);
      const limit = (known === undefined ? period.latest : period.earliest) + LATE_AFTER;
      if (time < limit && known?.isCarried !== true)
        services.set(service, { isCarried: carried.some((line) => equalBytes(line.token, token)) });
    }
    return services;
  }

  async #coveringAll(file: TokenListsFile): Promise<readonly FoundAnchor[]> {
    const last = file.records.at(-1);
    return last === undefined ? [] : this.#covering(file, last);
  }

  /** The anchors on trees that hold this leaf, oldest first, until shortly after they are due. */
  async #covering(
    { checkpoint }: TokenListsFile,
    { index, leaf }: ProvenLeaf,
  ): Promise<readonly FoundAnchor[]> {
    const { size } = checkpointIn(checkpoint);
    const due = timeOf(leaf) + LATE_AFTER;
    const end = Math.min(size, (await this.#firstOfHour(due / HOUR + 2n, size)) + LEAVES_AFTER_DUE);
    const found: FoundAnchor[] = [];
    for (let start = index - (index % BLOCK); start < end; start += BLOCK)
      for (const anchor of await this.#anchorsIn(start, Math.min(start + BLOCK, size)))
        if (anchor.leaf < end && anchor.size > index) found.push(anchor);
    return found;
  }

  readonly #firstOfHour = memoize((hour: bigint, size: number) => this.#log.firstAt(hour * HOUR, size));

  readonly #anchorsIn = memoize(async (start: number, end: number): Promise<readonly FoundAnchor[]> => {
    const query = { filter: { type: 'anchor' }, start, end };
    return (await findRecords(scanning(this.#log, WHOLE_LOG), query)).flatMap(({ index, leaf }) => {
      const anchor = readAnchorRecord(index, leaf);
      return anchor === null
        ? []
        : { ...anchor, size: checkpointIn(anchor.checkpoint).size, time: timeOf(leaf) };
    });
  });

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
