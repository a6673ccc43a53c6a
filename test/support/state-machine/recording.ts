/** Helpers for state machine tests in which a device reports its interlock's checks and sends token lists. The signatures are cheap stand-ins. */

import { concat } from '#base/bytes.js';
import { decode, encode, type CborMap } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { saltedHash } from '#base/salted-hash.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { taiNs } from '#base/time/types.js';
import {
  encodeDeviceReport,
  type DeviceReport,
  type SignedDeviceReport,
  type TokenList,
} from '#evidence/device-reports.js';
import type { InterlockReport } from '#evidence/interlock-report.js';
import { encodeUnits } from '#evidence/moment/units.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import { text } from '../evidence/random.js';
import { Cluster, MS, clusterId, eventsOf, factsOf, keyOf, sign, signedFacts, type Step } from './cluster.js';

const EMPTY = new Uint8Array(0);

export const GATE: InterlockReport = { checks: 'token', probed: true, records: true };

export const newUnit = (name: string) =>
  createUnit(name, { notBefore: 1_700_000_000, notAfter: 2_200_000_000 });
export const unitKeyOf = (der: Uint8Array): Uint8Array => sha256(readUnitCertificate(der)?.spki ?? EMPTY);
export const hashOf = (token: number): Uint8Array => sha256(text(`token ${token}`));
export const FULL_LIST = concat(Array.from({ length: 256 }, (_, token) => hashOf(token)));

export const recordIn = ({ records }: Step, type: string): CborMap =>
  records.find((record) => record.get('type') === type) ?? new Map();

export function registerUnits(
  cluster: Cluster,
  device: string,
  units: readonly Uint8Array[],
  recording?: readonly Uint8Array[],
): Step {
  const body = encodeUnits(units);
  const bodySalt = cluster.random.bytes(16);
  const replaces = cluster.stateMachine.device(device)?.standing?.units ?? null;
  const order = {
    device,
    replaces,
    details: saltedHash(bodySalt, body),
    recording: recording?.map(unitKeyOf),
  };
  return cluster.order('ada', { command: 'registerUnits', ...order }, { body, bodySalt });
}

export class ListingDevice {
  readonly cluster: Cluster;
  readonly id: string;
  readonly #name: string;
  #messages = 0;

  constructor(cluster = new Cluster(), name = 'tsa1') {
    this.cluster = cluster;
    this.#name = name;
    this.id = cluster.device(name);
  }

  /** With a recording unit and a lease. */
  static recording(cluster?: Cluster, name?: string): ListingDevice {
    const device = new ListingDevice(cluster, name);
    const units = [newUnit('TSU').certificate];
    device.register(units, units);
    device.audit(GATE);
    return device;
  }

  register(units: readonly Uint8Array[], recording?: readonly Uint8Array[]): Step {
    return registerUnits(this.cluster, this.id, units, recording);
  }

  /** Certifies a pass, whose lease begins now. @returns the step of the measurement */
  audit(interlock?: InterlockReport, offset = 0n): Step {
    const { cluster } = this;
    const at = (delay: bigint) => taiNs(cluster.now + delay);
    const samples = [{ t1: at(MS), t2: at(2n * MS + offset), t3: at(2n * MS + offset), t4: at(3n * MS) }];
    const facts = signedFacts(
      { ...factsOf(this.id, this.#name, ++this.#messages, 0n), samples },
      () => EMPTY,
    );
    const clientStatement = encode({
      ...Object.fromEntries(decode(facts.clientStatement) as CborMap),
      interlock: interlock && { ...interlock },
    });
    const step = cluster.measure('n1', {
      ...facts,
      clientStatement,
      clientSignature: sign(keyOf(this.#name), clientStatement),
    });
    for (const { audit } of eventsOf(step, 'measured').filter((event) => event.audit.outcome === null)) {
      cluster.confirm(audit);
      cluster.issue(cluster.audit(this.id, audit.sequence));
    }
    return step;
  }

  signed(report: DeviceReport): SignedDeviceReport {
    const statement = encodeDeviceReport(clusterId, this.id, report);
    return { statement, signature: sign(keyOf(this.#name), statement), salt: EMPTY, body: EMPTY };
  }

  signedList(list: Partial<TokenList> = {}): SignedDeviceReport {
    const { now } = this.cluster;
    const at = now + BigInt(++this.#messages);
    return this.signed({ report: 'tokenList', at, earliest: now, latest: now, hashes: hashOf(0), ...list });
  }

  propose(signed: SignedDeviceReport): Step {
    return this.cluster.propose('n1', { kind: 'deviceReport', device: this.id, ...signed });
  }

  list(list?: Partial<TokenList>): Step {
    return this.propose(this.signedList(list));
  }
}
