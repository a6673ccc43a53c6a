/** The clocks of a device's time-stamping units in a snapshot of the state. */

import type { CborObject } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import type { UnitClock } from '#evidence/doubts/written-times.js';
import { MAX_UNITS } from '#evidence/moment/units.js';

export const unitClocksBody = (clocks: readonly UnitClock[] | undefined): readonly CborObject[] | undefined =>
  clocks?.map((clock) => ({
    ...clock,
    run: clock.run && { ...clock.run, reported: clock.run.reported && { ...clock.run.reported } },
  }));

/** @throws CborError */
export const readUnitClocks = (device: CborReader): { readonly unitClocks?: readonly UnitClock[] } =>
  device.has('unitClocks') ? { unitClocks: device.maps('unitClocks', readUnitClock, MAX_UNITS) } : {};

const readUnitClock = (clock: CborReader): UnitClock => ({
  unit: clock.bytes('unit', { length: 32 }),
  session: clock.optionalBytes('session', { length: 16 }),
  auditedSince: clock.optionalInt64('auditedSince'),
  sequence: clock.uint('sequence'),
  audited: clock.int64('audited'),
  run: clock.optionalMap('run', (run) => ({
    doubt: run.uint('doubt'),
    began: run.int64('began'),
    low: run.int64('low'),
    high: run.int64('high'),
    since: run.int64('since'),
    until: run.int64('until'),
    firstFailure: run.optionalInt64('firstFailure'),
    isRemoved: run.optionalBool('isRemoved'),
    isDelayed: run.optionalBool('isDelayed'),
    site: run.optionalText('site'),
    leaseEnd: run.optionalInt64('leaseEnd'),
    isReported: run.optionalBool('isReported'),
    reported: run.optionalMap('reported', (period) => ({
      since: period.int64('since'),
      until: period.int64('until'),
    })),
    failingSince: run.optionalInt64('failingSince'),
  })),
});
