/** Tests that the checks of a log can be saved and restored at any record (`audit verify --state`) without changing their results. */

import test from 'ava';
import { isCheck, restoreChecks, saveChecks } from '#operations/auditor/checks/check-state.js';
import { precheck, type Precheck } from '#operations/auditor/checks/precheck.js';
import { RecordChecks } from '#operations/auditor/checks/record-checks.js';
import { hexOf } from '#base/bytes.js';
import { decode, encode, type CborMap } from '#base/cbor.js';
import { S } from '../../../../support/state-machine/cluster.js';
import { TokenAuditedDevice } from '../../../../support/state-machine/token-device.js';
import { AuditedDevice, DAY } from '../../../../support/evidence/audited-device.js';
import { genesisFixture } from '../../../../support/evidence/genesis-fixture.js';

function eventfulLog(): AuditedDevice {
  const tsa = new AuditedDevice();
  const { cluster, device } = tsa;
  tsa.units([tsa.base.rootDer]);
  tsa.audit();
  cluster.propose('n1', { kind: 'doubtRoot' });
  tsa.audit(S);
  tsa.voidedAudit();
  tsa.wait(DAY);
  cluster.propose('n1', { kind: 'doubtRoot' });
  tsa.recover(DAY);
  tsa.audit();
  tsa.order({ command: 'stopClient', device, reason: 'maintenance' });
  return tsa;
}

test('checks that are restored before every record end in the same state, with the same findings', (t) => {
  const { genesis, cluster } = eventfulLog();
  // Repeated records are faults that only the memory of earlier records reveals.
  const leaves = [...cluster.leaves, ...cluster.leaves.slice(1)];
  const straight = new RecordChecks(genesis);
  let resumed = new RecordChecks(genesis);
  const faults = leaves.map((leaf, index) => {
    const saved = saveChecks(resumed);
    restoreChecks((resumed = new RecordChecks(genesis)), saved);
    const fault = straight.inspect(index, leaf);
    t.is(resumed.inspect(index, leaf), fault, `leaf ${index}`);
    return fault;
  });
  t.deepEqual(faults.slice(0, cluster.leaves.length).filter(Boolean), []);
  t.true(faults.filter(Boolean).length > 5);
  t.deepEqual(resumed, straight);
  for (const { hash, bytes } of cluster.steps.flatMap(({ bodies }) => bodies))
    t.deepEqual(resumed.inspectBody(hexOf(hash), bytes), straight.inspectBody(hexOf(hash), bytes));
  t.deepEqual(resumed.finalFaults(), straight.finalFaults());
});

test('no check hides a field from the state file by declaring it with #', (t) => {
  const checksIn = (check: object): readonly object[] => [
    check,
    ...Object.values(check).filter(isCheck).flatMap(checksIn),
  ];
  const hiddenIn = ({ constructor }: object): readonly string[] =>
    Array.from(
      String(constructor).matchAll(/^\s*(#\w+)\s*[=;]/gm),
      ([, name]) => `${constructor.name}.${String(name)}`,
    );
  class Forgetful {
    #seen = 0;
    count = (): number => ++this.#seen;
  }
  t.deepEqual(hiddenIn(new Forgetful()), ['Forgetful.#seen']);
  const checks = checksIn(new RecordChecks(genesisFixture().genesis));
  t.true(checks.length > 10);
  t.deepEqual(
    checks.flatMap(hiddenIn),
    [],
    'declare them with `private`; see src/operations/auditor/checks/check-state.ts',
  );
});

test('check state that cannot be restored is refused, not dropped', (t) => {
  t.throws(() => saveChecks({ verifier: { verify: () => true } }), { message: /verifier holds a function/ });
  t.throws(() => saveChecks({ byDevice: new Map([['d', new TextEncoder()]]) }), {
    message: /byDevice holds a TextEncoder/,
  });
  const late = saveChecks({ late: new RecordChecks(genesisFixture().genesis) });
  t.throws(() => restoreChecks({ late: null }, late), { message: /no constructor creates it/ });
});

test('a precheck changes no finding: not with altered records, nor with a key that has been suspended since', (t) => {
  const tsa = new AuditedDevice();
  const { genesis, cluster, device, key } = tsa;
  tsa.audit();
  tsa.audit();
  const audit = cluster.leaves.slice(-3);
  tsa.order({ command: 'suspendCredential', device, spki: key.spki, reason: 'lost' });
  const keys = new Map([[device, [{ id: 1, spki: key.spki, suspended: false }]]]);
  const precheckAll = (leaves: readonly Uint8Array[]) => precheck(leaves, genesis, { keys, policies: [] });
  const faultsOf = (leaves: readonly Uint8Array[], isPrechecked: boolean) => {
    const checks = new RecordChecks(genesis);
    const known = isPrechecked ? precheckAll(leaves) : [];
    return leaves.map((leaf, i) => checks.inspect(i, leaf, known[i]));
  };
  t.deepEqual(
    precheckAll(audit).map((known) => Object.keys(known ?? {})),
    [['signedWith'], [], ['certificate']],
  );
  const next = encode(new Map([...(decode(audit[0] as Uint8Array) as CborMap), ['sequence', 3]]));
  t.regex(faultsOf([...cluster.leaves, next], true).at(-1) ?? '', /did not sign the readings/);
  for (const leaf of audit)
    for (let at = 0; at < leaf.length; at += 97) {
      const altered = cluster.leaves.map((one) => (one === leaf ? leaf.with(at, (leaf[at] ?? 0) ^ 1) : one));
      t.deepEqual(faultsOf(altered, true), faultsOf(altered, false));
    }
});

test('a precheck of tokens changes no finding, and counts only under the policy of their checkpoint', (t) => {
  const tsa = new TokenAuditedDevice();
  const at = tsa.audit().leaf ?? 0;
  const { genesis } = tsa.keyed;
  const before = new RecordChecks(genesis);
  for (const [index, leaf] of tsa.cluster.leaves.slice(0, at).entries()) before.inspect(index, leaf);
  const saved = saveChecks(before);
  const faultOf = (leaf: Uint8Array, known: Precheck | null): string | null => {
    const checks = new RecordChecks(genesis);
    restoreChecks(checks, saved);
    return checks.inspect(at, leaf, known);
  };
  const precheckOf = (leaf: Uint8Array) => precheck([leaf], genesis, before.expectedSigners)[0] ?? null;
  const measurement = tsa.cluster.leaves[at] as Uint8Array;
  const known = precheckOf(measurement);
  t.like(known, { tokens: { policy: 0 } });
  t.is(faultOf(measurement, known), null);
  const altered = Array.from({ length: Math.floor(measurement.length / 97) }, (_, n) =>
    measurement.with(97 * n, (measurement[97 * n] ?? 0) ^ 1),
  );
  const faults = altered.map((leaf) => faultOf(leaf, null));
  t.deepEqual(
    altered.map((leaf) => faultOf(leaf, precheckOf(leaf))),
    faults,
  );
  const forged = altered[
    faults.findIndex((fault) => fault?.includes('is not signed by the stated unit'))
  ] as Uint8Array;
  t.is(faultOf(forged, known), null, 'the work of a precheck is not repeated');
  t.regex(faultOf(forged, { tokens: { size: known?.tokens?.size ?? 0, policy: 1 } }) ?? '', /is not signed/);
});
