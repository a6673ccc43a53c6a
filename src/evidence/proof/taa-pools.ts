/**
 * Keeps one evidence pool (./pool.ts) for each TAA that a check trusts. A file belongs to the TAA whose nodes signed the file's checkpoint.
 * The name in a checkpoint decides nothing, because a successor TAA may bear the same name. A proof file may hold parts of several TAAs, and
 * each pool gets the parts of its own TAA.
 */

import { hexOf } from '#base/bytes.js';
import { exceedsBudget } from '#base/cbor/budget.js';
import { orNull } from '#base/cbor-reader.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { cachingVerifier } from '#base/caches/signature-cache.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import type { PresentOrFetched } from '../age/present.js';
import { keysAtStake } from '../answer/decide/token.js';
import { answerToken } from '../answer/explain-token.js';
import type { EvidenceFacts } from '../answer/taa-facts.js';
import type { TaaName, Verdict } from '../answer/token-verdict.js';
import { trustOfGenesis, type BundleTrust } from '../certificate/bundle.js';
import type { EvidenceFileRefusal } from '../coverage/file.js';
import { recogniseEvidence } from '../file-kinds.js';
import type { VerifiedGenesis } from '../genesis.js';
import { readCheckpoint } from '../log/checkpoint.js';
import { logOrigin } from '../log/checkpoint-policy.js';
import type { TimeStampToken } from '../time-stamp-token.js';
import { checkpointOf, isSignedCheckpoint } from './checkpoints.js';
import { decodeProofFile, proofWithParts } from './file.js';
import { PooledEvidence, type AddedEvidence, type PoolOptions } from './pool.js';
import type { OpenedProof, Source } from './sources.js';

export interface TaaPool {
  readonly taa: TaaName;
  readonly trust: BundleTrust;
  readonly pool: PooledEvidence;
  /** Whether the nodes of this TAA signed the checkpoint of a file that is no proof file. */
  readonly hasSigned: (file: Uint8Array) => boolean;
}

export interface Sorted<T = AddedEvidence | OpenedProof> {
  /** `share` is the file itself, or a proof file with only the parts of that TAA. */
  readonly taken: readonly {
    readonly by: TaaPool;
    readonly share: Uint8Array;
    readonly added: T;
  }[];
  /** Why the file, or a part of it, is not used. */
  readonly refusal: EvidenceFileRefusal | null;
}

/** Enough of a fingerprint to tell two TAAs of one name apart. */
const SHORT_HASH = 8;
/** Whoever wrote a foreign file chose the name in it. */
const FOREIGN_ORIGIN = /^([\w.-]{1,253})\/log$/;

export const distinctGeneses = <T extends VerifiedGenesis>(geneses: readonly T[]): readonly T[] => [
  ...new Map(geneses.map((one) => [hexOf(one.hash), one])).values(),
];

function poolOfTaa(
  taa: TaaName,
  trust: BundleTrust,
  verifier: SignatureVerifier,
  now: PresentOrFetched,
  options?: PoolOptions,
): TaaPool {
  const signers = { ...trust, verifier: cachingVerifier(verifier) };
  return {
    taa,
    trust,
    pool: new PooledEvidence(trust, verifier, now, options),
    hasSigned: (file) => isSignedCheckpoint(checkpointOf(file), signers),
  };
}

/** No method throws, whatever the bytes. */
export class TaaPools {
  #all: readonly TaaPool[];
  #origins: readonly string[];
  readonly #verifier: SignatureVerifier;

  /** @param geneses none twice; `add` needs at least one */
  constructor(
    geneses: readonly VerifiedGenesis[],
    verifier: SignatureVerifier,
    now: PresentOrFetched,
    options?: PoolOptions,
  ) {
    const names = geneses.map(({ genesis }) => genesis.clusterId);
    this.#verifier = verifier;
    this.#origins = names.map(logOrigin);
    this.#all = geneses.map(({ genesis, hash: bytes }) => {
      const hash = hexOf(bytes);
      const id = genesis.clusterId;
      const isUnique = names.indexOf(id) === names.lastIndexOf(id);
      const taa = { name: isUnique ? id : `${id} ${hash.slice(0, SHORT_HASH)}`, hash };
      return poolOfTaa(taa, trustOfGenesis(genesis), verifier, now, options);
    });
  }

  /** For a caller that has one TAA's trust but not its genesis, so that the verdicts have no fingerprint. */
  static ofTrust(trust: BundleTrust, verifier: SignatureVerifier, now: PresentOrFetched): TaaPools {
    const pools = new TaaPools([], verifier, now);
    pools.#origins = [logOrigin(trust.clusterId)];
    pools.#all = [poolOfTaa({ name: trust.clusterId, hash: '' }, trust, verifier, now)];
    return pools;
  }

  /** In the order of the geneses. */
  get all(): readonly TaaPool[] {
    return this.#all;
  }

  /** `PooledEvidence.forkAt` for each pool. */
  forkAt(now: TaiNs): TaaPools {
    return this.#derive((pool) => pool.forkAt(now));
  }

  /** `PooledEvidence.withoutEvidence` for each pool. */
  withoutEvidence(options?: PoolOptions): TaaPools {
    return this.#derive((pool) => pool.withoutEvidence(options));
  }

  /**
   * @param how `openProof` for a proof file that the caller gives to the pool again with its token
   * @param name for a reason that must say where a doubt stands
   */
  add(file: Uint8Array, how: 'add' | 'openProof' = 'add', name?: string): Sorted {
    return this.#sort<AddedEvidence | OpenedProof>(file, (pool, share) => pool[how](share, name));
  }

  /** `PooledEvidence.openFile` by the pool of the TAA that has signed the file. */
  openFile(file: Uint8Array): Sorted<Source> {
    return this.#sort<Source>(file, (pool, share) => pool.openFile(share));
  }

  /** `PooledEvidence.hasRoomFor`. Each TAA has this much room, so that the lists of one TAA cannot keep out those of another. */
  hasRoomFor(file: Uint8Array, maxHourlyBytes: number): boolean {
    return this.all.every(({ pool, hasSigned }) => pool.hasRoomFor(file, maxHourlyBytes) || !hasSigned(file));
  }

  verdictFor(token: TimeStampToken): Verdict | null {
    return this.combine(this.all.map(({ pool }) => pool.answerToken(token, []).facts));
  }

  /** @param facts of each pool about one token */
  combine(facts: readonly EvidenceFacts[]): Verdict | null {
    const taas = this.all.map(({ taa, pool }, i) => ({ taa, pool, files: facts[i] as EvidenceFacts }));
    const keys = keysAtStake(taas);
    return answerToken(
      taas.map(({ taa, pool, files }) => ({
        taa,
        files,
        thefts: keys.flatMap((key) => pool.theftOf(key) ?? []),
      })),
    );
  }

  #sort<T extends { readonly ok: true }>(
    file: Uint8Array,
    give: (pool: PooledEvidence, share: Uint8Array) => T | EvidenceFileRefusal,
  ): Sorted<T> {
    const [first] = this.all as readonly [TaaPool];
    const addAll = (shares: readonly (readonly [TaaPool, Uint8Array])[]): Sorted<T> => {
      const results = shares.map(([by, share]) => ({ by, share, added: give(by.pool, share) }));
      return {
        taken: results.flatMap(({ added, ...rest }) => (added.ok ? { ...rest, added } : [])),
        refusal: results.flatMap(({ added }) => (added.ok ? [] : added))[0] ?? null,
      };
    };
    // The usual check has one TAA, and is spared the sorting.
    const whole = this.all.length === 1 ? addAll([[first, file]]) : null;
    if (whole?.refusal === null) return whole;
    const kind = recogniseEvidence(file);
    const parts = kind === 'proof' ? orNull(() => decodeProofFile(file).files) : kind && [file];
    if (parts === null || exceedsBudget(...parts) || parts.some((part) => checkpointOf(part) === null))
      return whole ?? addAll([[first, file]]);
    const sorted = addAll(
      this.all
        .filter(({ hasSigned }) => parts.some(hasSigned))
        .map((by) => [by, parts.every(by.hasSigned) ? file : keepPartsSignedBy(by, file)] as const),
    );
    const foreign = parts.find((part) => !this.all.some(({ hasSigned }) => hasSigned(part)));
    if (foreign === undefined) return sorted;
    const cause = first.pool.withoutEvidence().add(foreign);
    return { ...sorted, refusal: { ...(!cause.ok && cause), ...this.#refusalOf(foreign) } };
  }

  #derive(poolFrom: (pool: PooledEvidence) => PooledEvidence): TaaPools {
    // Without a genesis, the constructor makes no pool that could ask for the time.
    const derived = new TaaPools([], this.#verifier, taiNs(0n));
    derived.#origins = this.#origins;
    derived.#all = this.#all.map((one) => ({ ...one, pool: poolFrom(one.pool) }));
    return derived;
  }

  #refusalOf(foreign: Uint8Array): EvidenceFileRefusal {
    const note = checkpointOf(foreign)?.checkpoint;
    const origin = (note && readCheckpoint(note)?.checkpoint.origin) ?? '';
    const name = this.#origins.includes(origin) ? undefined : FOREIGN_ORIGIN.exec(origin)?.[1];
    return {
      ok: false,
      code: 'EVIDENCE_NOT_PROVEN',
      reason: { code: 'FILE_OF_UNKNOWN_TAA', taa: name ?? null },
    };
  }
}

/** The proof file with only the parts of this TAA. Bytes that are no proof file stay as they are, so that the pool refuses them. */
export const keepPartsSignedBy = ({ hasSigned }: TaaPool, proof: Uint8Array): Uint8Array =>
  orNull(() => proofWithParts(proof, hasSigned)) ?? proof;
