/** Tests that a member's stolen TLS key is no longer accepted from a peer, and that the member is accepted again with a new key. */

import test from 'ava';
import { PeerAdmission } from '#rpc/peers/admission.js';

test('a replaced TLS key of a member of the genesis is no longer admitted', (t) => {
  const admission = new PeerAdmission(['n2']);
  const stolen = Uint8Array.of(1);
  const fresh = Uint8Array.of(2);
  const member = { node: 'n2', votes: true, address: '', tlsKey: null, incarnation: null };
  const directory = {
    members: [member, { ...member, node: 'n3' }],
    votes: true,
    former: [],
    complete: true,
    history: new Uint8Array(0),
  };
  const admit = (tlsKey: Uint8Array) =>
    admission.admit({ name: 'n2', tlsKey, incarnation: new Uint8Array(16), history: new Uint8Array(0) });
  admission.setDirectory(directory);
  t.is(admit(stolen), null);
  admission.setDirectory({ ...directory, isLost: (key) => key[0] === 1 });
  t.deepEqual([...admission.known], ['n3'], 'its connections end');
  t.is(admit(stolen), 'CREDENTIAL_NOT_REGISTERED');
  t.is(admit(fresh), null);
  t.deepEqual([...admission.known], ['n2', 'n3']);
});

test('one person who reports the keys of two nodes of three does not stop consensus', (t) => {
  const admission = new PeerAdmission(['n2', 'n3']);
  const member = { votes: true, address: '', tlsKey: null, incarnation: null };
  const directory = {
    members: [
      { ...member, node: 'n2' },
      { ...member, node: 'n3' },
    ],
    votes: true,
    former: [],
    complete: true,
    history: new Uint8Array(0),
  };
  const admit = (name: string, key: number) =>
    admission.admit({
      name,
      tlsKey: Uint8Array.of(key),
      incarnation: new Uint8Array(16),
      history: new Uint8Array(0),
    });
  admission.setDirectory(directory);
  admit('n2', 2);
  admit('n3', 3);
  admission.setDirectory({ ...directory, isLost: (key) => key[0] === 2 });
  t.deepEqual([...admission.known], ['n3']);
  admission.setDirectory({ ...directory, isLost: () => true });
  t.deepEqual([...admission.known], ['n2', 'n3']);
  t.is(admit('n2', 2), null);
});
