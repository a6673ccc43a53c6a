/** Tests when a node's clock looks up the host name of a peer, and to which of the peer's addresses it sends requests. */
import dns from 'node:dns/promises';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';
import { mock } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { NS_PER_S } from '#base/time/types.js';
import { PeerAddress } from '#clock/routes/peer-address.js';

/** A peer that is asked once a second. Null addresses stand for a name server that fails. */
function namedPeer(t: ExecutionContext, addresses: readonly string[] | null) {
  const name = { addresses };
  const found = () =>
    name.addresses === null
      ? Promise.reject(new Error('EAI_AGAIN'))
      : Promise.resolve(name.addresses.map((address) => ({ address, family: isIP(address) })));
  const { mock: lookups } = mock.method(dns, 'lookup', found as unknown as typeof dns.lookup);
  syncBuiltinESMExports();
  t.teardown(() => {
    lookups.restore();
    syncBuiltinESMExports();
  });
  let mono = 0n;
  const peer = new PeerAddress({ host: 'osaka.example', port: 7401 }, mono);
  /** @returns how many requests got an answer */
  const ask = async (seconds: number, answering: string | null): Promise<number> => {
    let answers = 0;
    for (let second = 0; second < seconds; second++) {
      await nextTurn();
      mono += NS_PER_S;
      if (peer.forRequest(mono, () => true) !== answering) continue;
      peer.answered();
      answers++;
    }
    return answers;
  };
  return { name, lookups, ask };
}

test.serial(
  'the name of a peer that answers is looked up once an hour, and that of a silent one every 5 s',
  async (t) => {
    const { lookups, ask } = namedPeer(t, ['192.0.2.1']);
    await ask(3_600, '192.0.2.1');
    t.is(lookups.callCount(), 2);
    await ask(60, null);
    t.is(lookups.callCount(), 2 + 12);
  },
);

test.serial('a peer that moves is heard again within 6 s of the change of its name', async (t) => {
  const { name, ask } = namedPeer(t, ['192.0.2.1']);
  await ask(100, '192.0.2.1');
  await ask(100, null);
  name.addresses = ['192.0.2.2'];
  t.true((await ask(60, '192.0.2.2')) >= 54);
});

test.serial('the one address of a name that answers is found, and kept at the hourly look-up', async (t) => {
  const { ask } = namedPeer(t, ['2001:db8::1', '192.0.2.1', '192.0.2.2']);
  await ask(12, '2001:db8::1');
  t.is(await ask(3_700, '2001:db8::1'), 3_700);
});

test.serial('the known address of a peer stays in use while the name server fails', async (t) => {
  const { name, ask } = namedPeer(t, ['192.0.2.1']);
  await ask(1, '192.0.2.1');
  name.addresses = null;
  await ask(20, null);
  t.is(await ask(10, '192.0.2.1'), 10);
});
