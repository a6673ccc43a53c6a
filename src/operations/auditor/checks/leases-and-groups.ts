/**
 * Checks what records state, from state machine version 8 on, about a device's certificates, leases and group (src/state-machine/audits/leases.ts,
 * units.ts). Which devices share a key is not checked, because the lists of units are detached bodies that may have been erased.
 */

import type { CborMap } from '#base/cbor.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';
import { readLapse, readDeviceState } from '#evidence/moment/device-state.js';

interface Followed {
  certificates: number;
  /** A time before which the device's last lease certainly had not ended. */
  leasedUntil: bigint;
  /** A time by which its leases certainly have ended. Null before its first lapse, because one from an earlier version may still last. */
  leaseEnd: bigint | null;
  /** By audit number, both times for passes that wait for their certificate. */
  readonly pending: Map<number | undefined, readonly (bigint | undefined)[]>;
  changes: number;
  group: string;
  /** Its units were replaced, and the record of that change must come next. */
  awaitsChange: boolean;
}

export class LeasesAndGroupsInLog {
  private readonly devices = new Map<string, Followed>();

  leaseEndOf(device: string): bigint | null {
    return this.devices.get(device)?.leaseEnd ?? null;
  }

  /** @returns what is wrong with this record, or null */
  inspect(type: string, device: string, record: CborMap): string | null {
    const known: Followed = this.devices.get(device) ?? {
      certificates: 0,
      leasedUntil: 0n,
      leaseEnd: null,
      pending: new Map(),
      changes: 0,
      group: '',
      awaitsChange: false,
    };
    this.devices.set(device, known);
    if (type === 'units') known.awaitsChange = true;
    known.leaseEnd ??= readLapse(record)?.since ?? null;
    const faults = [lapseFault(known, record), followGroup(known, record), followAudit(known, type, record)];
    const fault = faults.find((one) => one !== null);
    return fault === undefined
      ? null
      : `the ${commonOf(record).type} contradicts the log about ${device}: ${fault}`;
  }
}

function lapseFault({ certificates, leasedUntil }: Followed, record: CborMap): string | null {
  const lapse = readLapse(record);
  return lapse === null || (lapse.certificates === certificates && lapse.since >= leasedUntil)
    ? null
    : 'the end of its last lease';
}

function followGroup(known: Followed, record: CborMap): string | null {
  const deviceState = readDeviceState(record, 0);
  if (deviceState === null) return null;
  const { changes, isChange } = deviceState;
  const group = deviceState.group.join();
  const follows =
    changes === known.changes + Number(isChange) &&
    (isChange || (group === known.group && !known.awaitsChange));
  Object.assign(known, { changes: changes ?? known.changes, group, awaitsChange: false });
  return follows ? null : 'the changes of its units and its group';
}

function followAudit(known: Followed, type: string, record: CborMap): string | null {
  if (type === 'measurement') {
    const { sequence, judgement, samples = [], taaHigh = 0n, policy } = fieldsOf(type, record);
    // The lease begins with one of the probes.
    const ends = samples
      .map((sample) => (sample?.[0] ?? 0n) - taaHigh + (policy?.lease ?? 0n))
      .sort((a, b) => Number(a - b));
    if (judgement?.verdict === 'pass') known.pending.set(sequence, [ends[0], ends.at(-1)]);
  }
  if (type !== 'certificate' && type !== 'voided') return null;
  const { sequence, number } = fieldsOf('certificate', record);
  const [earliest = 0n, latest = 0n] = known.pending.get(sequence) ?? [];
  known.pending.delete(sequence);
  if (type === 'voided') return null;
  if (earliest > known.leasedUntil) known.leasedUntil = earliest;
  if (known.leaseEnd !== null && latest > known.leaseEnd) known.leaseEnd = latest;
  known.certificates += 1;
  return number === known.certificates ? null : 'the number of its certificates';
}
