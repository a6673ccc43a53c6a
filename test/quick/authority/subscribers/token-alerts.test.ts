/** What the subscriber of a TSA without interlock is told, and when. */

import test from 'ava';
import { messageOf } from '../../../../src/notices/index.js';
import { readNoticeRecord, valuesOf } from '../../../../src/notices/values.js';
import { builtinLeapTable } from '../../../../src/time/leap-table.js';
import { DAY } from '../../../../src/time/types.js';
import { recordOf } from '../../../../src/verify/log/audit-records.js';
import { MS, S } from '../../../support/authority/cluster.js';
import { TokenAuditedDevice } from '../../../support/authority/token-device.js';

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

test('each outcome of an audit by token is told at once, also while another one lasts', (t) => {
  const tsa = new TokenAuditedDevice();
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

test('a TSA that stays down is told of once a day', (t) => {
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
