/** Tests how `taactl clock` presents the nodes' responses. */

import test from 'ava';
import { factTable } from '../../../../cmd/taactl/commands/clock/history.js';
import { clockTable, sourceFields } from '../../../../cmd/taactl/commands/clock/index.js';
import { parseCggtts } from '#base/time/cggtts.js';
import { taiNs } from '#base/time/types.js';
import { cggtts } from '../../../support/base/time/transfer-files.js';
import { explainNoCommonTrack } from '#operations/operator/orders/common-view-checks.js';
import type { ClockSource } from '#platform/wire/gen/taa/v1/ClockSource.js';
import type { GetClockResponse } from '#platform/wire/gen/taa/v1/GetClockResponse.js';
import { receivedClock } from '../../../support/operations/received.js';

const noon = 1_798_632_037n * 1_000_000_000n; // 2026-12-30T12:00:00Z with 37 s

const instant = (best: bigint, taiMinusUtcS = 37) => ({
  earliestTaiNs: (best - 1_000_000n).toString(),
  bestTaiNs: best.toString(),
  latestTaiNs: (best + 1_000_000n).toString(),
  taiMinusUtcS,
});

const answer: GetClockResponse = {
  node: 'tokyo',
  now: instant(noon),
  state: 'CLOCK_STATE_SYNCHRONISED',
  epoch: '1',
  acceptedSamples: '9',
  rhoPpb: '50000',
  leap: 'LEAP_STATE_NONE',
  unmonitored: false,
  anomaly: 'none',
  peers: 'agree',
  peerRounds: '9',
  sources: [],
  sourceName: 'UTC(NICT)',
  site: 'tokyo',
  syncLimitNs: '10000000',
  holdLimitNs: '50000000',
  leapStatus: null,
  toSynchronisationNs: '0',
  referenceJumpNs: '0',
  correctionsNs: '0',
  holdoverAgeNs: '0',
  holdoverLeftNs: '0',
  referenceAgeNs: '0',
  carriedBy: '',
  standard: null,
  clockPeers: [],
};

const shown = (change: GetClockResponse): string =>
  clockTable([{ node: 'tokyo', value: receivedClock({ ...answer, ...change }) }]);

test('clock status tells UTC with the TAI − UTC of the node, whatever list this program was built with', (t) => {
  t.regex(shown({}), /2026-12-30T12:00:00\.0/);
  t.regex(shown({ now: instant(noon, 38) }), /2026-12-30T11:59:59\.0/);
});

test('clock status says how long a clock would last without its reference, rounded down', (t) => {
  t.regex(shown({ holdoverLeftNs: '6299000000000' }), /LASTS[^]* 104 min/);
  t.regex(shown({ holdoverLeftNs: '59900000000' }), / 59 s/);
});

const source: ClockSource = {
  name: 'ntp.example',
  address: '192.0.2.1',
  role: 'reference',
  accepted: '1',
  rejected: '3',
  lastOffsetNs: '0',
  lastUncertaintyNs: '0',
  lastDelayNs: '400000',
  lastAgeNs: '5000000',
  authenticated: false,
  unanswered: '7',
  rejections: [
    { test: 'answered', count: '7' },
    { test: 'synchronised', count: '2' },
    { test: 'aTestOfALaterVersion', count: '1' },
  ],
  questionsLeft: '9',
  reach: 1,
  pollFactor: 1,
  timeStamps: '',
  timeStampsNote: '',
  operator: '',
  refusals: [],
  gives: 'phase and label',
};

function fieldsOf(sent: GetClockResponse, sentSource: ClockSource): string {
  const clock = receivedClock({ ...sent, sources: [sentSource] });
  return clock.sources.map((one) => sourceFields('tokyo', clock, one)).join();
}

test('a clock without a time has an unknown bound, and no difference to its source', (t) => {
  const now = {
    earliestTaiNs: (-(1n << 63n)).toString(),
    bestTaiNs: '0',
    latestTaiNs: ((1n << 63n) - 1n).toString(),
    taiMinusUtcS: 37,
  };
  const table = shown({ now, state: 'CLOCK_STATE_ACQUIRING', sources: [source] });
  t.regex(table, /^tokyo +acquiring +- +unknown /m);
  t.regex(table, /^tokyo +ntp\.example +192\.0\.2\.1 +reference +1 +3 +- +0 s/m);
  t.notRegex(table, /±/);
});

test('a source is described in words: why answers were not used, and why it has no address', (t) => {
  t.regex(
    fieldsOf(answer, source),
    /^not used +no answer: 7, server not synchronised: 2, aTestOfALaterVersion: 1$/m,
  );
  t.regex(fieldsOf(answer, { ...source, address: '' }), /^address +none: its name was not resolved/m);
});

test('clock status and clock sources say who takes the time stamps, and why the kernel does not', (t) => {
  const withStamps = (timeStamps: string, timeStampsNote = '') => ({ ...source, timeStamps, timeStampsNote });
  t.regex(shown({ sources: [withStamps('kernel')] }), /STAMPS[^]* kernel\n/);
  t.regex(
    shown({ sources: [withStamps('program', 'no koffi')] }),
    /STAMPS[^]* program\n[^]*tokyo +\S+: no koffi/,
  );
  t.regex(fieldsOf(answer, withStamps('program', 'no koffi')), /time stamps +program; no koffi/);
});

test('clock status and clock sources say what carries a clock through an outage, and for how long', (t) => {
  const hours = (count: bigint): string => String(count * 3_600_000_000_000n);
  const standard = {
    name: 'rb',
    state: 'carrying',
    declaredPpb: '100',
    assumedPpb: '127',
    observedNs: hours(48n),
    dropped: '',
    stratum: 10,
    refid: 'RB',
    identityDeclared: true,
  };
  const outage = { standard, carriedBy: 'standard', referenceAgeNs: hours(30n), holdoverLeftNs: hours(170n) };
  const said =
    /the frequency standard rb \(stratum 10, refid RB\) carries the clock; 48 h of observation prove 127 ppb \(100 declared\)/;
  t.regex(shown(outage), /CARRIED BY +LAST REFERENCE +LASTS[^]* standard +30 h ago +7 days/);
  t.regex(shown(outage), said);
  const fields = fieldsOf({ ...answer, ...outage }, { ...source, name: 'rb', role: 'standard' });
  t.regex(fields, said);
  t.regex(fields, /^role +frequency standard/m);
});

test('clock status gives all differences in milliseconds, and never rounds an uncertainty down', (t) => {
  const table = shown({ sources: [{ ...source, lastOffsetNs: '-1234567', lastUncertaintyNs: '4001' }] });
  t.regex(table, / ±1\.000 ms [^]* -1\.235 ms ±0\.005 ms /);
});

test('a clock that does not serve is never 0 ns from serving', (t) => {
  const held = { state: 'CLOCK_STATE_ACQUIRING' } as const;
  t.notRegex(shown({}), /SERVES IN/);
  for (const toSynchronisationNs of ['0', '999999999'])
    t.regex(shown({ ...held, toSynchronisationNs }), / at the next answer /);
  t.regex(shown({ ...held, toSynchronisationNs: '2500000000' }), / at most 3 s, if the reference answers /);
  t.regex(shown({ ...held, toSynchronisationNs: '-1' }), / not by itself /);
});

test('a delayed record is never shown as recorded before its event', (t) => {
  const told = (committed: bigint): string =>
    factTable([
      {
        kind: 'anomaly',
        leaf: 1,
        node: 'tokyo',
        time: taiNs(noon),
        committed: taiNs(committed),
        delayed: true,
        code: 'peerSilent',
        source: 'osaka',
        detail: '',
      },
    ]);
  t.regex(told(noon + 1_000_000_000n), /DELAYED.*on record since 2026-12-30T12:00:01/);
  t.notRegex(told(noon - 27_000_000_000n), /on record since/);
});

test('receiver files without a common track are diagnosed as having other frequencies or other days', (t) => {
  const file = (version: '02' | '2E', mjd: number) =>
    parseCggtts(cggtts(version, 'TA', [{ satellite: 7, mjd, start: '000200', refSys: 1 }]), 'practice');
  t.regex(explainNoCommonTrack(file('2E', 61_000), file('2E', 61_001)), /of the same days/);
  t.regex(
    explainNoCommonTrack(file('02', 61_000), file('2E', 61_000)),
    /frequency combination.*version 02.*L3P/,
  );
  const tracks = [{ satellite: 99, mjd: 61_000, start: '000200', refSys: 1 }];
  const mean = parseCggtts(cggtts('2E', 'TAA1', tracks), 'practice');
  t.regex(
    explainNoCommonTrack(mean, file('2E', 61_000)),
    /file of TAA1 has only means of several satellites/,
  );
});
