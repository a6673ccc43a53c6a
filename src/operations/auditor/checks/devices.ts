/**
 * Tracks the keys of the audited devices through the log. A device's readings and acknowledgements must be signed with a key that it had at
 * the time, so a node's stolen keys are not enough to impersonate a device.
 */

import { readFacts } from '#state-machine/audits/measurement-facts.js';
import { equalBytes } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { CborReader, parse } from '#base/cbor-reader.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { decodeDeviceReport, encodeDeviceReport, type DeviceReport } from '#evidence/device-reports.js';
import {
  isMeasurementSigned,
  isNoticeSigned,
  isSignedByOneOf,
  isStopSigned,
} from '#evidence/device-statements.js';
import type { Genesis } from '#evidence/genesis.js';

interface Key {
  /** Differs for every record that states a key. */
  readonly id: number;
  readonly spki: Uint8Array;
  readonly suspended: boolean;
}

/** The keys of each device. */
export type DeviceKeys = ReadonlyMap<string, readonly Key[]>;

export class DevicesInLog {
  private readonly clusterId: string;
  private readonly keys = new Map<string, readonly Key[]>();
  private changes = 0;

  constructor({ clusterId }: Genesis) {
    this.clusterId = clusterId;
  }

  /** The keys after the records so far, and a number that changes whenever they do. */
  get currentKeys(): { readonly keys: DeviceKeys; readonly revision: number } {
    return { keys: this.keys, revision: this.changes };
  }

  /**
   * @param signedWith the id of a key that is known to have signed the readings of this measurement (./precheck.ts)
   * @returns what is wrong with this record, or null; records of other types are ignored
   */
  inspect(type: string, record: CborMap, signedWith?: number): string | null {
    if (type === 'registration' || type === 'credential') this.changes += 1;
    const reader = new CborReader(record, type);
    const read = parse(() => {
      switch (type) {
        case 'registration':
          if (record.has('method')) return null;
          this.keys.set(reader.text('device'), [
            { id: this.changes, spki: reader.bytes('spki'), suspended: false },
          ]);
          return null;
        case 'deregistration':
          this.keys.delete(reader.text('device'));
          return null;
        case 'credential':
          this.#keyChanged(reader);
          return null;
        case 'measurement':
          // Audits by token are checked in ./token-audits.ts.
          return record.has('tokenAudit') ? null : this.#measurement(reader, signedWith);
        case 'stopAcknowledgement':
          return this.#acknowledgement(reader);
        case 'noticeAcknowledgement':
          return this.#noticeAcknowledgement(reader);
        case 'tokenFault':
        case 'wrongTokens':
        case 'tokenList':
        case 'unitReport':
          return this.#report(type, record, reader);
        default:
          return null;
      }
    });
    return read.ok ? read.value : `the ${type} record cannot be read`;
  }

  #keyChanged(reader: CborReader): void {
    const device = reader.text('device');
    const spki = reader.bytes('spki');
    const suspended = ['suspended', 'compromised'].includes(reader.text('change'));
    const others = (this.keys.get(device) ?? []).filter((key) => !equalBytes(key.spki, spki));
    this.keys.set(device, [...others, { id: this.changes, spki, suspended }]);
  }

  #measurement(reader: CborReader, signedWith: number | undefined): string | null {
    if (
      this.keys.get(reader.text('device'))?.some(({ id, suspended }) => id === signedWith && !suspended) ===
      true
    )
      return null;
    const facts = readFacts(reader);
    const { run, seed } = facts;
    const prober = seed && { node: reader.text('node'), run, seed };
    return prober &&
      isMeasurementSigned(this.clusterId, facts, prober, this.#keysOf(facts.device), nodeVerifier)
      ? null
      : `${facts.device} did not sign the readings that ${reader.text('node')} says it measured`;
  }

  #acknowledgement(reader: CborReader): string | null {
    const device = reader.text('device');
    const stop = {
      order: reader.uint('order'),
      statement: reader.bytes('statement'),
      signature: reader.bytes('signature'),
    };
    return isStopSigned(this.clusterId, stop, this.#keysOf(device), nodeVerifier)
      ? null
      : `${device} did not sign that it stopped, as ${reader.text('node')} says`;
  }

  #noticeAcknowledgement(reader: CborReader): string | null {
    const device = reader.text('device');
    const said = {
      notice: reader.optionalUint('number') ?? reader.uint('notice'),
      statement: reader.bytes('statement'),
      signature: reader.bytes('signature'),
    };
    return isNoticeSigned(this.clusterId, said, this.#keysOf(device), nodeVerifier)
      ? null
      : `${device} did not sign that it got notice ${said.notice}, as ${reader.text('node')} says`;
  }

  #report(type: string, record: CborMap, reader: CborReader): string | null {
    const device = reader.text('device');
    const statement = reader.bytes('statement');
    const signed = decodeDeviceReport(this.clusterId, device, statement);
    const isList = type === 'tokenList';
    // The record of a list repeats nothing of its statement, and names the key.
    const names = isList ? [] : ['from', 'until', 'offset', 'count', 'details', 'signerProblem'];
    const keys = this.#keysOf(device).filter(
      (spki) => !isList || equalBytes(sha256(spki), reader.bytes('key')),
    );
    const recorded = Object.fromEntries(names.map((name) => [name, record.get(name)]));
    // Not with the statement itself, in which the nodes ignore unknown fields.
    const encoded = (report: DeviceReport): Uint8Array => encodeDeviceReport(this.clusterId, device, report);
    return signed?.report === type &&
      equalBytes(encoded({ ...signed, ...recorded }), encoded(signed)) &&
      isSignedByOneOf(keys, statement, reader.bytes('signature'), nodeVerifier)
      ? null
      : `${device} did not sign the ${type} that ${reader.text('node')} recorded`;
  }

  #keysOf(device: string): readonly Uint8Array[] {
    const keys = this.keys.get(device) ?? [];
    return keys.filter(({ suspended }) => !suspended).map(({ spki }) => spki);
  }
}
