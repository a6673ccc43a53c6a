/** Tests a monthly report's periods without service against a naive model, and their count for a device that keeps failing and recovering. */

import test from 'ava';
import { encode } from '#base/cbor.js';
import type { AuditRow } from '#reporting/history/audit-row.js';
import { DeviceAvailability } from '#reporting/reports/core/availability.js';
import type { DeviceOnRecord, Stop } from '#reporting/reports/core/devices-on-record.js';
import { silencesIn } from '#reporting/reports/outages.js';
import { durNs, NS_PER_S, taiNs } from '#base/time/types.js';
import { runs } from '../../../../support/runs.js';
import { Random } from '../../../../support/evidence/random.js';

const instant = (seconds: number) => taiNs(BigInt(seconds) * NS_PER_S);
const length = (seconds: number) => durNs(BigInt(seconds) * NS_PER_S);
const span = (from: number, to: number) => ({ from: instant(from), to: instant(to) });

const deviceWith = (stops: Stop[]): DeviceOnRecord => ({
  device: 'd-1',
  subscriber: 's-1',
  byToken: false,
  registered: instant(0),
  removed: null,
  overrides: [],
  stops,
  keys: new Set<string>(),
  keyless: [],
});

/** It is certified a second after its measurement, with a lease of 180 s. */
const auditAt = (at: number, sequence: number, verdict: AuditRow['verdict'] = 'pass'): AuditRow => ({
  device: 'd-1',
  sequence,
  leaf: sequence,
  node: 'n1',
  taiMinusUtc: 37,
  policyVersion: 1,
  unitKey: '',
  limit: length(1),
  interval: length(60),
  lease: length(180),
  certificateLife: length(86_400),
  recorded: instant(at),
  verdict,
  reason: '',
  found: { earliest: instant(at), latest: instant(at), low: length(0), high: length(0) },
  end: verdict === 'pass' ? { kind: 'certified', leaf: sequence, recorded: instant(at + 1) } : null,
});

test('a device is unserved in exactly the seconds in which its interlock would be closed', (t) => {
  const begin = 1_000;
  const end = 4_000;
  for (let seed = 1; seed <= runs(300); seed++) {
    const random = new Random(seed);
    const rows: AuditRow[] = [];
    const stops: Stop[] = [];
    const closed: number[] = [];
    let leaseEnd = 0;
    let passedAt = -9;
    for (let now = 0; now < end; now++) {
      const stop = stops.find(({ to }) => to === null);
      if (passedAt === now - 1) leaseEnd = passedAt + 180;
      else if (random.below(stop === undefined ? 900 : 60) === 0) {
        if (stop === undefined)
          stops.push({ kind: 'stop', order: now, reason: '', from: instant(now), to: null });
        else stop.to = instant(now);
        leaseEnd = 0;
      } else if (stop === undefined && random.below(70) === 0) {
        const verdict = (['fail', 'inconclusive'] as const)[random.below(6)] ?? 'pass';
        rows.push(auditAt(now, rows.length + 1, verdict));
        if (verdict === 'pass') passedAt = now;
        if (verdict === 'fail') leaseEnd = 0;
      }
      if (now >= begin && now >= leaseEnd) closed.push(now);
    }
    const availability = new DeviceAvailability(deviceWith(stops), span(begin, end), span(0, end));
    for (const row of rows) availability.add(row);
    const { periods, totals } = availability.report([{ ...span(2_000, 2_400), cause: 'outage' }], Infinity);
    const seconds = periods.flatMap(({ from, to }) =>
      Array.from({ length: Number((to - from) / NS_PER_S) }, (_, i) => Number(from / NS_PER_S) + i),
    );
    t.is(seconds.join(), closed.join(), `seed ${seed}`);
    t.is(
      totals.reduce((sum, total) => sum + total.length, 0n),
      length(closed.length),
    );
  }
});

test('of a device that flaps all month, all periods are counted and the longest are listed', (t) => {
  const month = span(200, 200 + 30 * 86_400);
  const availability = new DeviceAvailability(deviceWith([]), month, span(0, 0));
  const outage = { ...span(2_000_000, 2_002_000), cause: 'outage' } as const;
  for (let at = 0; instant(at) < month.to; at += 200)
    if (instant(at) <= outage.from || instant(at) >= outage.to) availability.add(auditAt(at, at + 1));
  const { periods, totals } = availability.report([outage], 1_000);
  t.is(periods.length, 1_000);
  t.deepEqual(periods.at(-1), { ...span(2_000_180, 2_002_001), cause: 'outage' });
  t.like(
    totals.find(({ cause }) => cause === 'noAudit'),
    { count: 12_951 },
  );
});

test('the search for silences finds each one of more than five minutes, and reads few of many leaves', async (t) => {
  for (let seed = 1; seed <= runs(30); seed++) {
    const random = new Random(seed);
    const times = [1, 1];
    while (times.length < 20_000)
      times.push(
        (times.at(-1) ?? 0) +
          (random.below(1_000) === 0 ? 299 + random.below(4) * random.below(300) : random.below(3)),
      );
    const from = 1 + random.below(3_000);
    const to = (times.at(-1) ?? 0) - random.below(3_000);
    const expected = times.flatMap((time, i) => {
      const before = times[i - 1] ?? time;
      return time - before > 300 && time > from && before < to
        ? [span(Math.max(before, from), Math.min(time, to))]
        : [];
    });
    let reads = 0;
    const leaf = (index: number): Promise<Uint8Array> => {
      reads += 1;
      return Promise.resolve(encode({ time: instant(times[index] ?? 0) }));
    };
    t.deepEqual(await silencesIn({ size: times.length, leaf }, span(from, to)), expected, `seed ${seed}`);
    t.true(reads < 1_000, `${reads} reads`);
  }
});

test('the reason of an inconclusive audit tells whether the TSA or the TAA was at fault', (t) => {
  const causes = {
    TSA_UNREACHABLE: 'noToken',
    CLOCK_DISPUTED: 'notCertified',
    LEAP_TABLE_STALE: 'notCertified',
    DELAY_TOO_LONG: 'inconclusive',
    CLIENT_STOPPED: 'noAudit',
  };
  for (const [reason, cause] of Object.entries(causes)) {
    const availability = new DeviceAvailability(deviceWith([]), span(100, 200), span(1, 200));
    availability.add({ ...auditAt(90, 7, 'inconclusive'), reason });
    t.like(availability.report([], 1).periods, [{ cause }], reason);
  }
});
