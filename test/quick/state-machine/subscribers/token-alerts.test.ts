/** Tests which notices the subscriber of a TSA that is audited by token gets, and when. */

import test from 'ava';
import { messageOf } from '#reporting/notices/index.js';
import { readNoticeRecord, valuesOf } from '#reporting/notices/values.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { DAY } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { MS, S } from '../../../support/state-machine/cluster.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { keyedCluster } from '../../../support/state-machine/keyed-cluster.js';
import { TokenAuditedDevice } from '../../../support/state-machine/token-device.js';

/** The notices that `act` causes, a minute later than the last act, each as its kind and its English text. */
function noticesOf({ cluster }: TokenAuditedDevice, act: () => unknown): readonly string[] {
  const start = cluster.leaves.length;
  cluster.now += 60n * S;
  act();
  return cluster.leaves.slice(start).flatMap((leaf, i) => {
    const notice = readNoticeRecord(start + i, recordOf(leaf) ?? new Map());
    if (notice === null) return [];
    const values = valuesOf(notice, null, {
      language: 'en',
      leapTable: builtinLeapTable,
      nameOf: () => 'cloud',
    });
    return [`${notice.kind}: ${messageOf(notice.kind, 'en', null, values).text}`];
  });
}

test('at version 7, each outcome of an audit by token causes a notice at once, even during another one', (t) => {
  const tsa = new TokenAuditedDevice(keyedCluster(7));
  const told = (act: () => unknown): string => noticesOf(tsa, act).join('');
  t.regex(
    told(() => tsa.fail('TSA_UNREACHABLE')),
    /^tokensUnusable: .*TSA not reachable \(TSA_UNREACHABLE\)/s,
  );
  t.is(
    told(() => tsa.fail('TSA_UNREACHABLE')),
    '',
  );
  tsa.cluster.restart();
  t.regex(
    told(() => tsa.fail('TSA_WRONG_SIGNER')),
    /^tokensUnusable: .*unregistered key \(TSA_WRONG_SIGNER\)/s,
  );
  t.regex(
    told(() => tsa.audit({ offset: 700n * MS })),
    /^deviceFailing: .*no interlock.*Please stop it now/s,
  );
  t.deepEqual(
    noticesOf(tsa, () => tsa.audit()).map((text) => text.split(':')[0]),
    ['deviceRecovered', 'tokensUsable', 'tokensUsable'],
  );
});

test('a TSA that stays down causes one notice a day', (t) => {
  const tsa = new TokenAuditedDevice();
  for (let i = 0; i < 3; i++) noticesOf(tsa, () => tsa.fail('TSA_TIMEOUT'));
  tsa.cluster.now += DAY;
  t.regex(noticesOf(tsa, () => tsa.fail('TSA_TIMEOUT')).join(''), /^tokensUnusable: .*this outcome: 3\n/s);
});

test('the notice of a stop asks the owner of a TSA without interlock to stop it', (t) => {
  const tsa = new TokenAuditedDevice();
  const stop = (): void => tsa.keyed.order({ command: 'stopClient', device: tsa.device, reason: 'unpaid' });
  t.regex(noticesOf(tsa, stop).join(''), /^deviceStopped: .*Please stop it now/s);
});

/** The notices of the next minutes, in which nothing happens. */
const noticesAfter = (tsa: TokenAuditedDevice, minutes = 1): string =>
  Array.from({ length: minutes }, () =>
    noticesOf(tsa, () => tsa.cluster.propose('n1', { kind: 'stateDigest' })),
  )
    .flat()
    .join('');

test('a subscriber is told once that its TSA has no valid unit, and again when it has one', (t) => {
  const tsa = new TokenAuditedDevice(keyedCluster());
  t.is(noticesAfter(tsa, 7), '');
  const notAfter = Number(tsa.cluster.now / S) + 180;
  tsa.units([createUnit('Ending', { notBefore: 1_700_000_000, notAfter }).certificate]);
  t.notRegex(noticesAfter(tsa, 2), /evidenceMissing/);
  t.regex(noticesAfter(tsa, 3), /^evidenceMissing: .*Every registered time-stamping unit has expired/s);
  t.is(tsa.cluster.stateMachine.evidenceGap(tsa.device), 'noValidUnit');
  tsa.cluster.restart();
  tsa.cluster.now += 2n * DAY;
  t.notRegex(noticesAfter(tsa), /evidenceMissing/);
  tsa.units([tsa.unit.certificate]);
  t.regex(noticesAfter(tsa), /^evidenceResumed: /);
  t.is(tsa.cluster.stateMachine.evidenceGap(tsa.device), null);
});

test('a subscriber is told that its TSA has no unit only after five minutes', (t) => {
  const tsa = new TokenAuditedDevice(keyedCluster());
  const identity = 'taa://taa.test/client/bare';
  tsa.keyed.order({
    command: 'registerTokenClient',
    subscriber: 's-1',
    identity,
    url: 'https://bare.example/',
    policy: {},
  });
  t.is(noticesAfter(tsa, 5), '');
  t.regex(noticesAfter(tsa), /^evidenceMissing: .*No time-stamping unit is registered.*plain clock/s);
});

for (const version of [7, 8])
  test(`three inconclusive audits in a row ${version < 8 ? 'show as a gap, without a notice' : 'cause a notice'} at version ${version}`, (t) => {
    const tsa = new TokenAuditedDevice(keyedCluster(version));
    for (let audits = 0; audits < 3; audits++) {
      t.is(noticesAfter(tsa), '');
      tsa.audit({ offset: 490n * MS });
    }
    t.is(tsa.cluster.stateMachine.evidenceGap(tsa.device), 'inconclusive');
    t.regex(
      noticesAfter(tsa),
      version < 8 ? /^$/ : /^evidenceMissing: .*could not decide.*three audits were inconclusive/s,
    );
  });

test('a subscriber is told when a stopped partner without interlock takes the Yes from its TSA', (t) => {
  const tsa = new TokenAuditedDevice(keyedCluster());
  const partner = new TokenAuditedDevice(tsa.keyed, 'partner');
  partner.units([tsa.unit.certificate]);
  t.is(noticesAfter(tsa), '');
  tsa.keyed.order({ command: 'stopClient', device: partner.device, reason: 'retired' });
  t.regex(noticesAfter(tsa), /^evidenceMissing: .*shares a unit with a stopped device/s);
  partner.units([partner.unit.certificate]);
  t.regex(noticesAfter(tsa), /^evidenceResumed: /);
});
