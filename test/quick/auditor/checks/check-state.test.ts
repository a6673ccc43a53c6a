/** Checks that are saved and restored at any record go on as if they had never stopped. */

import test from 'ava';
import { isCheck, restoreChecks, saveChecks } from '../../../../src/auditor/checks/check-state.js';
import { precheck } from '../../../../src/auditor/checks/precheck.js';
import { RecordChecks } from '../../../../src/auditor/checks/record-checks.js';
import { hexOf } from '../../../../src/base/bytes.js';
import { decode, encode, type CborMap } from '../../../../src/base/cbor.js';
import { S } from '../../../support/authority/cluster.js';
import { AuditedDevice, DAY } from '../../../support/verify/audited-device.js';
import { genesisFixture } from '../../../support/verify/genesis-fixture.js';

function eventfulLog(): AuditedDevice {
  const tsa = new AuditedDevice(7);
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
    'declare them with `private`; see src/auditor/checks/check-state.ts',
  );
});

test('what cannot be restored is refused, not dropped', (t) => {
  t.throws(() => saveChecks({ verifier: { verify: () => true } }), { message: /verifier holds a function/ });
  t.throws(() => saveChecks({ byDevice: new Map([['d', new TextEncoder()]]) }), {
    message: /byDevice holds a TextEncoder/,
  });
  const late = saveChecks({ late: new RecordChecks(genesisFixture().genesis) });
  t.throws(() => restoreChecks({ late: null }, late), { message: /no constructor creates it/ });
});

test('a precheck changes no finding: not with altered records, nor with a key that has been suspended since', (t) => {
  const tsa = new AuditedDevice(7);
  const { genesis, cluster, device, key } = tsa;
  tsa.audit();
  tsa.audit();
  const audit = cluster.leaves.slice(-3);
  tsa.order({ command: 'suspendCredential', device, spki: key.spki, reason: 'lost' });
  const keys = new Map([[device, [{ spki: key.spki, suspended: false }]]]);
  const faultsOf = (leaves: readonly Uint8Array[], isPrechecked: boolean) => {
    const checks = new RecordChecks(genesis);
    return leaves.map((leaf, i) =>
      checks.inspect(i, leaf, isPrechecked ? precheck(leaf, genesis, keys) : null),
    );
  };
  t.deepEqual(
    audit.map((leaf) => Object.keys(precheck(leaf, genesis, keys) ?? {})),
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
