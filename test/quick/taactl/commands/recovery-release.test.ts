/** Tests which orders `taactl recovery release` derives from the review of a recovery. */

import test from 'ava';
import type { DeviceFindings, RecoveryFindings } from '#operations/procedures/recovery/findings.js';
import { reviewText } from '../../../../cmd/taactl/commands/recovery/text.js';
import { statementOf } from '#state-machine/orders/index.js';
import { readOutline } from '#operations/operator/recovery-file.js';
import { taiNs } from '#base/time/types.js';
import { MAX_STATEMENT } from '#evidence/orders.js';
import { planRelease } from '#operations/procedures/recovery/release.js';

const at = taiNs(1_800_000_000_000_000_000n);

const held = (name: string, more: Partial<DeviceFindings> = {}): DeviceFindings => ({
  device: `d-${name}`,
  name,
  subscriber: 's-1',
  identity: name,
  keys: [],
  isHeld: true,
  stop: null,
  hasHoldStop: false,
  report: 'notHeard',
  lostStop: null,
  storedStop: null,
  lostAudits: null,
  waitingRelease: null,
  ...more,
});

const findings = (version: number, devices: readonly DeviceFindings[]): RecoveryFindings => ({
  recovery: { leaf: 9, survivor: 'n1', lostFrom: at, at, firstAudit: version < 7 ? null : 1_000_000 },
  version,
  needsSecondMember: false,
  silentNodes: [],
  incident: 1,
  people: [],
  devices,
  unknownDevices: [],
  unassignedStops: [],
  confirmation: '0000-0000',
  lostReports: [],
  lostRestrictions: [],
  unusedFiles: [],
  uncomparedFiles: [],
  awaitsReview: version >= 8,
});

const devices = [
  held('plain'),
  held('begun', { hasHoldStop: true }),
  held('stopped', { stop: 'contract ended' }),
  held('obeying', { report: 'lostStop', lostStop: { order: '7', reason: "'; reboot #" } }),
  held('restricted', { lostAudits: { count: 1, first: 5, last: 5, lastAt: at, restrictions: 1 } }),
  held('waiting', { waitingRelease: '12' }),
  held('free', { isHeld: false }),
];
const namesOf = (some: readonly { readonly name: string }[]): string[] => some.map(({ name }) => name);

test('`--all` skips devices with a lost restriction or a waiting release, and naming a device overrides only a lost receipt', (t) => {
  const all = planRelease(findings(7, devices), null, 'checked');
  t.deepEqual(namesOf(all.released), ['plain', 'begun', 'stopped']);
  t.deepEqual(namesOf(all.skipped), ['obeying', 'restricted', 'waiting']);
  t.deepEqual(namesOf(planRelease(findings(7, devices), devices, 'checked').skipped), [
    'obeying',
    'waiting',
    'free',
  ]);
});

test('before version 7, a held device is released by a stop and a release, and a stop that people ordered stays in force', (t) => {
  const { orders } = planRelease(findings(6, devices), null, 'checked');
  t.deepEqual(
    orders.map((order) => `${order.command} ${'device' in order ? order.device : ''}`),
    ['stopClient d-plain', 'releaseClient d-plain', 'releaseClient d-begun'],
  );
});

test('4,096 held devices are released by orders that each stay within the size limit', (t) => {
  const many = Array.from({ length: 4_096 }, (_, i) => held(String(i).padStart(16, '0')));
  const { orders } = planRelease(findings(7, many), null, 'checked');
  t.is(
    new Set(orders.flatMap((order) => (order.command === 'releaseHeld' ? order.devices : []))).size,
    many.length,
  );
  for (const order of orders)
    t.true(
      statementOf({ cluster: 'taa.test', nonce: new Uint8Array(16), expires: at, order }).length <
        MAX_STATEMENT / 2,
    );
});

test('a device with a lost stop is released from its hold if an older stop is still in force, and the review says so', (t) => {
  const both = findings(7, [held('both', { stop: 'older', lostStop: { order: '7', reason: 'newer' } })]);
  t.deepEqual(namesOf(planRelease(both, null, 'checked').released), ['both']);
  t.regex(reviewText(both), /both: it obeys a lost stop, and an older one stands/);
});

test('an outline from a survivor whose clock is ahead is refused', (t) => {
  const outline = (printedAt: Date): string =>
    JSON.stringify({
      cluster: 'taa.test',
      node: 'n1',
      directory: 'ab'.repeat(16),
      lastIndex: 1,
      lastTerm: 1,
      printedAt,
    });
  t.notThrows(() => readOutline('outline.yaml', outline(new Date(Date.now() - 86_400_000))));
  t.throws(() => readOutline('outline.yaml', outline(new Date(Date.now() + 9 * 3_600_000))), {
    message: /in the future/,
  });
});

test('the review shows the text that a device reports, but never puts that text into a suggested command', (t) => {
  const lines = reviewText(findings(7, devices)).split('\n');
  t.true(lines.some((line) => line.includes('reboot')));
  t.false(lines.some((line) => line.includes('taactl') && line.includes('reboot')));
});

test('a review can be confirmed with no device to release, but only after every lost report is entered again', (t) => {
  t.like(planRelease(findings(8, []), null, 'checked').orders, [{ command: 'releaseHeld' }]);
  t.regex(reviewText(findings(8, [])), /taactl recovery release --all/);
  const lostReports = [
    { description: 'key 12 was reported stolen', action: { spki: new Uint8Array(1), since: null } },
  ];
  t.throws(() => planRelease({ ...findings(8, devices), lostReports }, null, 'checked'), {
    message: /key 12.*recovery reenter/,
  });
});
