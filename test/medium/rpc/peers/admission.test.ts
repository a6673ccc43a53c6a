/** Tests that a node refuses peers whose TLS keys are reported as stolen, unless that would shut out so many members that consensus would stop. */

import test from 'ava';
import { PeerAdmission } from '#rpc/peers/admission.js';

const NO_HISTORY = new Uint8Array(0);
const REFUSED = 'CREDENTIAL_NOT_REGISTERED';

/** A node with four voting peers, n2 to n5, and the standby n6. A key is one byte, and those from 100 on are reported. */
function nodeThat(votes: boolean) {
  const admission = new PeerAdmission([]);
  const members = ['n2', 'n3', 'n4', 'n5', 'n6'].map((node) => ({
    node,
    votes: node !== 'n6',
    address: '',
    tlsKey: null,
    incarnation: null,
  }));
  const isLost = ([key = 0]: Uint8Array): boolean => key >= 100;
  admission.setDirectory({ members, votes, former: [], complete: true, history: NO_HISTORY, isLost });
  return (name: string, key: number) =>
    admission.admit({
      name,
      tlsKey: Uint8Array.of(key),
      incarnation: new Uint8Array(16),
      history: NO_HISTORY,
    });
}

test('of five voters, the first two that come with stolen keys are refused, and the third keeps the majority', (t) => {
  const admit = nodeThat(true);
  t.deepEqual([admit('n5', 5), admit('n2', 102), admit('n3', 103)], [null, REFUSED, REFUSED]);
  t.is(admit('n4', 104), null);
  t.is(admit('n6', 106), REFUSED, 'consensus does not need a standby');
});

test('a voter that is back with a new key counts for the majority again', (t) => {
  const admit = nodeThat(true);
  t.deepEqual([admit('n2', 102), admit('n3', 103), admit('n2', 2)], [REFUSED, REFUSED, null]);
  t.is(admit('n4', 104), REFUSED);
});

test('a node that does not vote does not count itself for the majority', (t) => {
  const admit = nodeThat(false);
  t.deepEqual([admit('n2', 102), admit('n3', 103)], [REFUSED, null]);
});
