import test from 'ava';
import { encodeClientList } from '#rpc/services/client-list.js';
import { serviceDefinition } from '#platform/wire/descriptor.js';

test('a long list of devices arrives whole and in order, and other work runs while it is encoded', async (t) => {
  const devices = Array.from({ length: 300 }, (_, n) => `d-${n}`);
  const otherWork = { hasRun: false };
  setImmediate(() => (otherWork.hasRun = true));
  const encoded = await encodeClientList(devices, (device) => ({ device }));
  t.true(otherWork.hasRun);
  const { responseSerialize, responseDeserialize } = serviceDefinition('taa.v1.AdminService').ListClients;
  t.deepEqual(
    responseDeserialize(responseSerialize(encoded)).clients.map(({ device }) => device),
    devices,
  );
});
