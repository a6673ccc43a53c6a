/**
 * Checks the audits by token in a log, as the state machine did (src/state-machine/token-audits/evidence.ts): the tokens must be signed by a registered
 * unit that was not compromised, and must answer requests that are bound to this audit and to a recent checkpoint. ./judgements.ts checks the verdict.
 */

import type { LeafIndex } from '#audit/types.js';
import { readFacts } from '#state-machine/audits/measurement-facts.js';
import { keyDigest } from '#state-machine/members/retired-keys.js';
import type { MeasurementFacts } from '#state-machine/model.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';
import { publishedSize } from '#state-machine/token-audits/evidence.js';
import { nextMinuteSizes, type MinuteSizes } from '#state-machine/token-audits/policy.js';
import { hexOf } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { CborReader, orNull } from '#base/cbor-reader.js';
import { nodeVerifier } from '#base/crypto.js';
import { MINUTE } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import type { Genesis } from '#evidence/genesis.js';
import { decodeUnits } from '#evidence/moment/units.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import { tokenFault } from '#evidence/token/audit.js';
import type { LeafFault } from './doubts.js';
import type { MembersInLog } from './members.js';

/** The result of ./precheck.ts for an audit whose tokens are signed and answer its requests. */
export interface VerifiedTokens {
  /** The size of the checkpoint that the requests bind. */
  readonly size: number;
  /** The position, in `MembersInLog.policies`, of the policy under which that checkpoint is published. */
  readonly policy: number;
}

export class TokenAuditsInLog {
  private readonly clusterId: string;
  /** For each device that is audited by token, its last audit with a wrong signer; undefined if there was none. */
  private readonly devices = new Map<string, number | undefined>();
  /** The number of each such device's last audit. */
  private readonly lastAudits = new Map<string, number>();
  private readonly compromised = new Set<string>();
  /** By the hash of a list of units: the digests of the keys that signed under it, each with its first leaf. Bodies are read last. */
  private readonly signers = new Map<string, Map<string, LeafIndex>>();
  /** The digests of the keys in each such list whose body was read, for audits that a continued verification finds later. */
  private readonly units = new Map<string, readonly string[]>();
  private version: number;
  private time = 0n;
  private minuteSizes: MinuteSizes = [0, 0];

  constructor({ clusterId, stateMachineVersion }: Genesis) {
    this.clusterId = clusterId;
    this.version = stateMachineVersion ?? 1;
  }

  /** Only for a log without missing leaves. @returns what is wrong with this record, or null */
  inspect(
    leaf: LeafIndex,
    type: string,
    record: CborMap,
    members: MembersInLog,
    known?: VerifiedTokens,
  ): string | null {
    // The genesis is dated by whoever wrote it, not by the cluster.
    if (leaf > 0) this.#followTime(leaf, commonOf(record).time ?? 0n);
    switch (type) {
      case 'versionRaised':
        this.version = fieldsOf(type, record).version ?? this.version;
        return null;
      case 'registration': {
        const { device = '', method } = fieldsOf(type, record);
        if (method === 'token') this.devices.set(device, undefined);
        return null;
      }
      case 'units': {
        const { device = '', details } = fieldsOf(type, record);
        if (details !== undefined && this.devices.has(device)) this.signers.set(hexOf(details), new Map());
        return null;
      }
      case 'keyCompromised':
        this.compromised.add(keyDigest(fieldsOf(type, record).spki ?? new Uint8Array(0)));
        return null;
      case 'measurement':
        return record.has('tokenAudit') ? this.#measurement(leaf, record, members, known) : null;
      case 'delayedFailure':
        return this.#delayedFailure(record);
      default:
        return null;
    }
  }

  /** Checks a detached body. @param hash in hexadecimal */
  inspectBody(hash: string, body: Uint8Array): LeafFault | null {
    const signers = this.signers.get(hash);
    if (signers === undefined) return null;
    const keys = (decodeUnits(body) ?? [])
      .flatMap((der) => readUnitCertificate(der)?.spki ?? [])
      .map(keyDigest);
    this.units.set(hash, keys);
    const [, leaf] = [...signers].find(([key]) => !keys.includes(key)) ?? [];
    return leaf === undefined ? null : { leaf, detail: 'the tokens are not signed by a registered unit' };
  }

  #followTime(leaf: LeafIndex, time: bigint): void {
    if (time / MINUTE <= this.time / MINUTE) return;
    if (hasFeature(this.version, 'tokenAudits'))
      this.minuteSizes = nextMinuteSizes(this.minuteSizes, this.time, time, leaf);
    this.time = time;
  }

  #measurement(
    leaf: LeafIndex,
    record: CborMap,
    members: MembersInLog,
    known?: VerifiedTokens,
  ): string | null {
    const facts = orNull(() => readFacts(new CborReader(record, 'measurement')));
    const { node = '', sequence, lastWrongSigner, units } = fieldsOf('measurement', record);
    if (facts?.tokenAudit === undefined) return 'the audit by token cannot be read';
    const { device, tokenAudit } = facts;
    if (!this.devices.has(device)) return `${device} is not registered for audits by token`;
    const expected = this.devices.get(device);
    const previous = this.lastAudits.get(device) ?? 0;
    this.lastAudits.set(device, sequence ?? 0);
    if (tokenAudit.failure === 'TSA_WRONG_SIGNER') this.devices.set(device, sequence);
    if (lastWrongSigner !== expected) return `the measurement misstates the last wrong signer of ${device}`;
    const isKnown = known !== undefined && members.policyAt(known.size) === members.policies[known.policy];
    const size = isKnown
      ? known.size
      : publishedSize(tokenAudit.checkpoint, (at) => members.policyAt(at), nodeVerifier);
    if (size === null || size > leaf || size < this.minuteSizes[0])
      return 'the tokens are not bound to a published and recent checkpoint';
    const fault = isKnown
      ? null
      : tokenFault(this.clusterId, node, { ...facts, tokenAudit }, nodeVerifier, this.version);
    if (fault !== null) return `${device} did not sign what ${node} says it measured: ${fault}`;
    return this.#signer(leaf, tokenAudit.unitKey, units) ?? orderFault(facts, record, previous);
  }

  /** Its checkpoint is old, and its unit may have been removed since. */
  #delayedFailure(record: CborMap): string | null {
    const facts = orNull(() => readFacts(new CborReader(record, 'delayedFailure')));
    if (facts?.tokenAudit === undefined) return 'the audit by token cannot be read';
    const { device, tokenAudit } = facts;
    const { node = '' } = commonOf(record);
    const fault = tokenFault(this.clusterId, node, { ...facts, tokenAudit }, nodeVerifier, this.version);
    return fault === null ? null : `${device} did not sign what ${node} says it measured: ${fault}`;
  }

  #signer(leaf: LeafIndex, key: Uint8Array | undefined, units: Uint8Array | undefined): string | null {
    if (key === undefined) return null;
    const digest = keyDigest(key);
    const list = units === undefined ? '' : hexOf(units);
    const signers = this.signers.get(list);
    if (
      signers === undefined ||
      this.compromised.has(digest) ||
      this.units.get(list)?.includes(digest) === false
    )
      return 'the tokens are not signed by a unit in force';
    if (!signers.has(digest)) signers.set(digest, leaf);
    return null;
  }
}

/** Only a failed audit or a wrong signer may be recorded after other audits have overtaken it, and it is then a restriction. */
function orderFault(
  { request, tokenAudit }: MeasurementFacts,
  record: CborMap,
  previous: number,
): string | null {
  const { judgement, restriction } = fieldsOf('measurement', record);
  if (request === previous)
    return restriction === undefined ? null : 'the audit counts as a restriction, but was not overtaken';
  const restricts = judgement?.verdict === 'fail' || tokenAudit?.failure === 'TSA_WRONG_SIGNER';
  return restricts && restriction !== undefined
    ? null
    : 'the audit was overtaken by another, but is not a failure that counts as a restriction';
}
