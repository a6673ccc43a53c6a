/**
 * Answers one question about a certificate, a token or a time from files of evidence, and says of each file whether it was used. Every file
 * goes into the pool of its TAA (./pool.ts), so its form does not matter: a bracket counts the same as a separate file and inside a proof
 * file.
 */

import { orNull } from '#base/cbor-reader.js';
import type { JudgedCertificate } from '../answer/certificate.js';
import type { Verdict } from '../answer/token-verdict.js';
import type { VerifiedBundle } from '../certificate/bundle.js';
import { decodeEvidenceFile, notProven, type EvidenceFileRefusal } from '../coverage/file.js';
import type { Doubt } from '../doubts/doubt.js';
import { kindOfEvidence, recogniseEvidence, type EvidenceKind } from '../file-kinds.js';
import { openMomentFile } from '../moment/files.js';
import type { JudgedMoment, MomentQuery, MomentRefusal } from '../moment/index.js';
import { decodeProofFile } from './file.js';
import type { DetailedAnswer } from './pool.js';
import {
  allNeeds,
  couldSupply,
  needsOfCertificate,
  needsOfMoment,
  needsOfVerdict,
  type Need,
} from './set-aside.js';
import type { OpenedProof } from './sources.js';
import type { TaaPool, TaaPools } from './taa-pools.js';

export interface SupportingFile {
  readonly name?: string | undefined;
  readonly bytes: Uint8Array;
  /** What its name says that it is. That counts only if the contents say nothing, as in a file that is cut off. */
  readonly namedAs?: EvidenceKind | null | undefined;
  /** The reader has named this very file as evidence, so no other file replaces it. */
  readonly isDemanded?: boolean | undefined;
}

export interface SetAside<File> {
  readonly file: File;
  readonly refusal: EvidenceFileRefusal;
  /** It is a proof file, and its parts of trusted TAAs were used. */
  readonly isPartlyUsed: boolean;
}

export interface FileRoles<File> {
  readonly used: readonly File[];
  readonly setAside: readonly SetAside<File>[];
  /** The first of `setAside` that is demanded, or that nothing replaces. Its refusal stands in place of the answer. */
  readonly unreplaced: SetAside<File> | null;
}

export interface CertificateFinding<File> extends FileRoles<File> {
  readonly judged: JudgedCertificate;
}

export interface MomentFinding<File>
  extends FileRoles<File>, Pick<DetailedAnswer, 'byAudits' | 'isByAudits'> {
  /** The TAA whose evidence decided. */
  readonly by: TaaPool;
  /** Of all TAAs together. Null if no evidence concerns the question. */
  readonly verdict: Verdict | null;
}

/** @param by the TAA under whose trust `audit` was verified */
export function askAboutCertificate<File extends SupportingFile>(
  pools: TaaPools,
  files: readonly File[],
  { audit, by }: { readonly audit: VerifiedBundle; readonly by: TaaPool },
  inLog: readonly Doubt[] = [],
): CertificateFinding<File> {
  const pooled = new PooledFiles(pools, files);
  const judged = by.pool.judgeCertificate(audit, inLog);
  pooled.setAsideDoubtsOfOthers(judged.device);
  return { judged, ...pooled.roles(needsOfCertificate(judged)) };
}

/** @param query its `fromLog` names files of the only TAA, which need not be among `files` */
export function askAboutMoment<File extends SupportingFile>(
  pools: TaaPools,
  files: readonly File[],
  query: MomentQuery,
  inLog: readonly Doubt[] = [],
): MomentFinding<File> {
  const pooled = new PooledFiles(pools, files);
  const fetched = query.fromLog?.files ?? [];
  const answers = pools.all.map((taa) => ({
    by: taa,
    ...taa.pool.answer(query, [...pooled.proofsOf(taa), ...fetched], inLog),
  }));
  for (const { replacedProofs } of answers) pooled.setAsideProofs(replacedProofs);
  // A time says nothing about a key, so only the TAA of the given audits answers for it.
  const verdicts = answers.map((one) => one.verdict);
  const verdict =
    query.token === null
      ? (verdicts.find(Boolean) ?? null)
      : pools.combine(answers.map(({ facts }) => facts));
  const decidingAt = answers.findIndex((one) => one.verdict === verdict || one.by.taa === verdict?.taa);
  const deciding = answers[Math.max(0, decidingAt)] as DetailedAnswer & { readonly by: TaaPool };
  const { by, byAudits } = deciding;
  const judged = deciding.isByAudits && byAudits?.ok === true ? byAudits : null;
  if (query.token === null && judged !== null) pooled.setAsideDoubtsOfOthers(judged.device);
  const isRefused = deciding.isByAudits && judged === null;
  const needs = verdict === null || isRefused ? allNeeds : needsOfAnswer(verdict, judged, pooled.usedKinds);
  const isByAudits = deciding.isByAudits && (query.token === null || answers.length === 1);
  return { by, verdict, byAudits, isByAudits, ...pooled.roles(needs) };
}

const needsOfAnswer = (
  verdict: Verdict,
  judged: JudgedMoment | null,
  used: readonly (EvidenceKind | null)[],
): readonly Need[] => (judged === null ? needsOfVerdict(verdict) : needsOfMoment(judged, used));

/** The files of one question, after each was offered to the pools. */
class PooledFiles<File extends SupportingFile> {
  readonly #kinds = new Map<File, EvidenceKind | null>();
  readonly #setAside = new Map<File, SetAside<File>>();
  readonly #proofs: { readonly file: File; readonly by: TaaPool; readonly opened: OpenedProof }[] = [];

  constructor(pools: TaaPools, files: readonly File[]) {
    for (const file of files) {
      const kind = recogniseEvidence(file.bytes);
      const { taken, refusal } = pools.add(file.bytes, kind === 'proof' ? 'openProof' : 'add', file.name);
      this.#kinds.set(file, kind ?? file.namedAs ?? null);
      if (refusal !== null) this.#setAside.set(file, { file, refusal, isPartlyUsed: taken.length > 0 });
      for (const { by, added } of taken)
        if ('stamps' in added) this.#proofs.push({ file, by, opened: added });
    }
  }

  get usedKinds(): readonly (EvidenceKind | null)[] {
    return [...this.#kinds]
      .filter(([file]) => this.#setAside.get(file)?.isPartlyUsed !== false)
      .map(([, kind]) => kind);
  }

  proofsOf(taa: TaaPool): readonly OpenedProof[] {
    return this.#proofs.filter(({ by }) => by === taa).map(({ opened }) => opened);
  }

  setAsideProofs(refused: ReadonlyMap<OpenedProof, MomentRefusal>): void {
    for (const { file, opened } of this.#proofs) {
      const cause = refused.get(opened);
      if (cause !== undefined) this.#refuse(file, cause);
    }
  }

  /** A certificate or a time is about one device. For a token, the doubts of every device may report the theft of its key. */
  setAsideDoubtsOfOthers(device: string): void {
    for (const [file, kind] of this.#kinds) {
      if (this.#setAside.has(file) || (kind !== 'doubts' && kind !== 'evidence' && kind !== 'proof'))
        continue;
      const devices = devicesWithDoubtsIn(file.bytes);
      if (devices.includes(device)) continue;
      const message = `the doubts file is of device ${devices[0] ?? 'none'}, but the evidence is of ${device}`;
      this.#refuse(file, { ok: false, codes: ['DOUBTS_OF_ANOTHER_DEVICE'], message });
    }
  }

  /** @param needs what the answer lacks */
  roles(needs: readonly Need[]): FileRoles<File> {
    const files = [...this.#kinds.keys()];
    const setAside = files.flatMap((file) => this.#setAside.get(file) ?? []);
    const isUnreplaced = ({ file }: SetAside<File>): boolean =>
      file.isDemanded === true || couldSupply(this.#kinds.get(file) ?? null, needs);
    return {
      used: files.filter((file) => !this.#setAside.has(file)),
      setAside,
      unreplaced: setAside.find(isUnreplaced) ?? null,
    };
  }

  #refuse(file: File, cause: MomentRefusal): void {
    this.#setAside.set(file, { file, refusal: notProven(cause), isPartlyUsed: false });
  }
}

function devicesWithDoubtsIn(file: Uint8Array): readonly string[] {
  const kind = kindOfEvidence(file);
  if (kind === 'proof') return (orNull(() => decodeProofFile(file).files) ?? []).flatMap(devicesWithDoubtsIn);
  if (kind === 'evidence')
    return (orNull(() => decodeEvidenceFile(file).doubts) ?? []).flatMap(devicesWithDoubtsIn);
  const { doubts, device } = openMomentFile(file);
  return doubts === null || device === null ? [] : [device];
}
