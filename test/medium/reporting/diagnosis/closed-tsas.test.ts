/** Tests the diagnosis of a TSA that has a lease, but reports that it refuses its customers: how the TSA is counted, and who is told to act. */

import test from 'ava';
import { summarise } from '#operations/operator/doctor/summary.js';
import { tsaSummary } from '#operations/operator/doctor/tsas.js';
import { troubleLine } from '../../../../cmd/taactl/commands/doctor/lines.js';
import { troubledTsasJson } from '../../../../cmd/taactl/commands/doctor/result.js';
import { observationsOf, type Truth } from '../../../support/diagnosis/situations.js';

function diagnosed(...tsas: Truth['tsas']) {
  const nodes = { fukuoka: 'sound', osaka: 'sound', tokyo: 'sound' } as const;
  const observed = observationsOf({
    nodes,
    tsas,
    hasWitness: false,
    order: null,
    isFresh: true,
    areListed: true,
  });
  if (observed === null) throw new Error('no node answers');
  return { devices: observed.situation.devices ?? [], summary: summarise(observed.situation) };
}

test('a closed TSA is not counted as issuing, and the verdict says that not every TSA is in order', (t) => {
  const { devices, summary } = diagnosed('served', 'slewed', 'closedAndStopped');
  t.like(devices, [
    { state: 'certified', closure: undefined },
    { state: 'closed', closure: 'CHRONY_SLEW', leaseLeftS: 180 },
    { state: 'stopped', closure: undefined },
  ]);
  t.is(tsaSummary(devices, 'en'), '1 of 3 may issue');
  t.like(diagnosed('served', 'slewed').summary, { verdict: 'tsas', isIdle: false });
  t.like(summary.troubles, [{ state: 'closed' }, { state: 'stopped' }]);
});

test('the JSON of doctor names the same TSAs as its text, with the cause of a closure', (t) => {
  t.like(troubledTsasJson(diagnosed('served', 'slewed', 'closedAndStopped').summary.troubles), [
    { name: 'tsa-1', state: 'closed', closure: 'CHRONY_SLEW', evidenceGap: '' },
    { name: 'tsa-2', state: 'stopped', closure: '', evidenceGap: '' },
  ]);
  t.deepEqual(troubledTsasJson(diagnosed('served').summary.troubles), []);
});

test('the lease of a closed TSA shows that the service is not lost', (t) => {
  t.like(diagnosed('cutOff').summary, { verdict: 'notServed' });
  t.like(diagnosed('cutOff', 'slewed').summary, { verdict: 'tsas', isIdle: true });
});

test('each cause of a closure gets its own advice, which says who must act', (t) => {
  const { troubles } = diagnosed('slewed', 'notRecorded', 'slewed', 'closedByOwnCode').summary;
  const [slewed = '', notRecorded = '', other = ''] = troubles.map((one) =>
    troubleLine(one, { isOfSubscriber: false }),
  );
  t.is(troubles.length, 3);
  t.regex(
    slewed,
    /tsa-0.*tsa-2[^]*Cause: CHRONY_SLEW\. .* Its owner corrects that file.*taactl client show tsa-0/,
  );
  t.regex(notRecorded, /tsa-1[^]*Cause: TOKENS_NOT_RECORDED\. .* The TAA checks its nodes/);
  t.regex(other, /tsa-3[^]*Cause: HSM_LOCKED\. Its owner reads/);
  const inJapanese = troubles.map((one) => troubleLine(one, { isOfSubscriber: true }, 'ja'));
  t.regex(inJapanese[0] ?? '', /原因：CHRONY_SLEW。.*加入者が/);
});
