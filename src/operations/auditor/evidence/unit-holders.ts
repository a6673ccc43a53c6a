/**
 * Chooses the devices whose evidence answers for a time-stamp token, by the registered unit that signed the token. `taactl check` and
 * `taactl cert get` both choose here, with a cluster or a copy of its log. A *holder* is a device that has or had that unit.
 */

import { sha256 } from '#base/crypto.js';
import { EvidenceNotReady } from '#evidence/answer/evidence-not-ready.js';
import { isTheftOf } from '#evidence/moment/doubts/theft.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { verifyDoubts } from '#evidence/doubts/file.js';
import { queryOfToken, type JudgedMoment, type MomentRefusal } from '#evidence/moment/index.js';
import { matchUnit } from '#evidence/moment/unit-match.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { usageError } from '../../cluster-client/errors.js';
import { reasonsOfGap } from './gaps.js';
import {
  evidenceOfMoment,
  sharedJudging,
  type DeviceEvidence,
  type EvidenceSource,
  type MomentEvidence,
  type SharedJudging,
} from './source.js';
import type { UnitDirectory } from './unit-directory.js';

export class UnitHolders<Device> {
  readonly #first: UnitDirectory<Device>;
  /** The directory with the earlier units, once a token has needed them. */
  #complete: UnitDirectory<Device> | null = null;
  readonly #sourceOf: (device: Device) => EvidenceSource;
  readonly #shared: SharedJudging;
  /** Finding the devices verifies the token's signature, so the results are kept. */
  readonly #inFirst = new WeakMap<TimeStampToken, readonly EvidenceSource[]>();
  readonly #inComplete = new WeakMap<TimeStampToken, readonly EvidenceSource[]>();
  #expected: readonly TimeStampToken[] = [];

  constructor(
    directory: UnitDirectory<Device>,
    sourceOf: (device: Device) => EvidenceSource,
    shared: SharedJudging = sharedJudging(),
  ) {
    this.#first = directory;
    this.#sourceOf = sourceOf;
    this.#shared = shared;
  }

  /**
   * The evidence of the device, or the group, that had the token's unit at its moment. If no device had the unit then, the evidence of
   * another holder shows that.
   * @returns null if the caller can see no device that may have made the token
   * @throws EvidenceNotReady if the earlier units are needed and not to be had; CliError if devices shared the unit without a recorded group,
   *   as before state machine version 8; whatever `evidenceOfMoment` throws
   */
  async evidenceFor(token: TimeStampToken): Promise<MomentEvidence | null> {
    if (this.#first.withEarlierUnits !== undefined) {
      const evidence = await conclusiveEvidence(this.atFirst(token), token, this.#shared);
      if (evidence !== null) return evidence;
    }
    const found = await evidenceOfEach(await this.#ever(token), token, this.#shared);
    return onlyHolder(found) ?? found.find(isOfKey) ?? this.#withoutHolder(found, token);
  }

  /** @param found the evidence of every holder that the caller can see. None is shown to have had the unit at the token's moment */
  #withoutHolder(found: readonly MomentEvidence[], token: TimeStampToken): MomentEvidence | null {
    const tokenKey = matchUnit(token.signer, token.seconds, this.units, this.#shared.verifier)?.unit.spki;
    const knowing = (one: MomentEvidence, hasNoHolder: boolean): MomentEvidence => ({
      ...one,
      joint: null,
      fromLog: { ...one.fromLog, tokenKey, hasNoHolder },
    });
    const { isPartial, lacksLists } = this.#complete ?? this.#first;
    const reporting = found.find((one) => tokenKey && reportsTheft(one, tokenKey, this.#shared));
    // A subscriber cannot tell a unit that was removed from a unit that moved to another subscriber, whose token may be good.
    if (isPartial && reporting === undefined)
      if (found.some((one) => saysNo(knowing(one, true), token, this.#shared))) return null;
    const chosen = reporting ?? found.find((one) => !lackedUnit(one)) ?? found[0];
    return chosen === undefined ? null : knowing(chosen, !isPartial && lacksLists !== true);
  }

  /** All units that are known so far. */
  get units(): UnitDirectory<Device>['units'] {
    return (this.#complete ?? this.#first).units;
  }

  /** The holders according to the directory that the run began with, whatever earlier tokens have made it fetch. */
  atFirst(token: TimeStampToken): readonly EvidenceSource[] {
    return this.#find(token, this.#first, this.#inFirst);
  }

  /** The holders that are known so far. */
  known(token: TimeStampToken): readonly EvidenceSource[] {
    return this.#complete === null
      ? this.atFirst(token)
      : this.#find(token, this.#complete, this.#inComplete);
  }

  /** Tells each holder's source which tokens it will be asked about. */
  expect(tokens: readonly TimeStampToken[]): void {
    this.#expected = tokens;
    for (const source of new Set(tokens.flatMap((token) => this.known(token))))
      source.expect?.(tokens.filter((token) => this.known(token).includes(source)));
  }

  /** All holders. @throws EvidenceNotReady */
  async #ever(token: TimeStampToken): Promise<readonly EvidenceSource[]> {
    const complete = (await this.#first.withEarlierUnits?.()) ?? null;
    if (complete instanceof EvidenceNotReady) throw complete;
    if (complete !== this.#complete) {
      this.#complete = complete;
      // The other tokens of a removed unit can now share one search too.
      this.expect(this.#expected);
    }
    return this.known(token);
  }

  #find(
    token: TimeStampToken,
    directory: UnitDirectory<Device>,
    found: WeakMap<TimeStampToken, readonly EvidenceSource[]>,
  ): readonly EvidenceSource[] {
    const sources = found.get(token) ?? directory.devicesOf(token, this.#shared.verifier).map(this.#sourceOf);
    found.set(token, sources);
    return sources;
  }
}

/** The answer from the fetched files, and from the doubts that only the log shows. */
export function judgeEvidence(
  { joint, files, fromLog, inLog, genesisFile }: MomentEvidence,
  token: TimeStampToken,
  shared: SharedJudging,
): JudgedMoment | MomentRefusal {
  if (joint !== null && inLog.length === 0) return joint;
  return shared.under(genesisFile).judge(files, { ...queryOfToken(token), fromLog }, inLog);
}

/**
 * The evidence of the present holders of a token's unit, if no earlier holder can matter. That is so if a present holder had the unit at
 * the token's moment, and its records name every other device that had the unit then. For example, a unit that moved to another host in
 * May gives null for a token of April.
 */
async function conclusiveEvidence(
  present: readonly EvidenceSource[],
  token: TimeStampToken,
  shared: SharedJudging,
): Promise<MomentEvidence | null> {
  try {
    const evidence = onlyHolder(await evidenceOfEach(present, token, shared));
    return evidence !== null && devicesIn(evidence).every(({ namesGroup }) => namesGroup) ? evidence : null;
  } catch (error) {
    // Whatever the present holders cannot show, an earlier holder may.
    if (reasonsOfGap(error) === null) throw error;
    return null;
  }
}

/** The devices of a group have one result together. */
async function evidenceOfEach(
  sources: readonly EvidenceSource[],
  token: TimeStampToken,
  shared: SharedJudging,
): Promise<readonly MomentEvidence[]> {
  const query = queryOfToken(token);
  const found: MomentEvidence[] = [];
  let neverAudited: RpcError | null = null;
  for (const source of sources) {
    if (found.some(({ others }) => others.some((other) => other.source.device === source.device))) continue;
    try {
      found.push(await evidenceOfMoment(source, query, query.when, shared));
    } catch (error) {
      if (!(error instanceof RpcError && error.reason === 'NOT_FOUND')) throw error;
      neverAudited = error;
    }
  }
  // A device that was never audited matters only if no other device answers.
  if (found.length === 0 && neverAudited !== null) throw neverAudited;
  return found;
}

/** The evidence that shows the unit as registered at the token's moment. @throws CliError if several devices or groups show that */
function onlyHolder(found: readonly MomentEvidence[]): MomentEvidence | null {
  const holders = found.filter((one) => devicesIn(one).some(({ judged }) => judged?.signer?.registered));
  if (holders.length <= 1) return holders[0] ?? null;
  const names = holders.flatMap(devicesIn).map(({ source }) => source.name);
  throw usageError(
    `the unit that signed this token is or was registered for ${names.join(', ')}; name the device: taactl cert get DEVICE --token FILE`,
  );
}

/** Whether a device had the key, although its token does not count as that of a registered unit. For example, its certificate had expired. */
const isOfKey = ({ joint }: MomentEvidence): boolean => joint !== null && joint.isOfOtherDevice !== true;

/** Whether each device is shown to have had other units, or none. An expired certificate or a wrong signature does not show that. */
function lackedUnit(evidence: MomentEvidence): boolean {
  return devicesIn(evidence).every(({ judged }) => {
    const signer = judged?.signer;
    return signer?.registered === false && ['ANOTHER_SIGNER', 'NO_UNITS'].includes(signer.because);
  });
}

const reportsTheft = (evidence: MomentEvidence, key: Uint8Array, shared: SharedJudging): boolean =>
  doubtsIn(evidence, shared).some((doubt) => isTheftOf(doubt, sha256(key)));

function doubtsIn(evidence: MomentEvidence, { under, verifier }: SharedJudging): readonly Doubt[] {
  const trust = trustOfGenesis(under(evidence.genesisFile).genesis);
  return devicesIn(evidence).flatMap(({ fetched, inLog }) => {
    const file = fetched.ok ? verifyDoubts(fetched.file, trust, verifier) : null;
    return file?.ok === true ? [...file.doubts, ...inLog] : inLog;
  });
}

function saysNo(evidence: MomentEvidence, token: TimeStampToken, shared: SharedJudging): boolean {
  const judged = judgeEvidence(evidence, token, shared);
  return judged.ok && judged.answer === 'no';
}

const devicesIn = (evidence: MomentEvidence): readonly DeviceEvidence[] => [evidence, ...evidence.others];
