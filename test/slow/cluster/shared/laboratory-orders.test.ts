import test from 'ava';
import type { Connection } from '#operations/cluster-client/connection.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { cluster } from '../../../support/cluster/shared-cluster.js';

test.serial(
  'the laboratory sends an order again whose answer came too late, and it takes effect once',
  async (t) => {
    const { operator } = cluster;
    const call = operator.call.bind(operator);
    const submitted: { readonly statement?: unknown }[] = [];
    const losesFirstAnswer: Connection['call'] = async (method, request, deadlineMs) => {
      const answer = await call(method, request, deadlineMs);
      if (method === 'SubmitCommand' && submitted.push(request as object) === 1)
        throw new RpcError('DEADLINE_EXCEEDED');
      return answer;
    };
    operator.call = losesFirstAnswer;
    t.teardown(() => void (operator.call = call));

    const { device, identity } = await cluster.register('tsa-of-a-busy-machine');
    t.is(submitted.length, 2);
    t.deepEqual(submitted[1]?.statement, submitted[0]?.statement);
    const { clients } = (await call('ListClients', {})).value;
    t.deepEqual(
      clients.filter((client) => client.identity === identity).map((client) => client.device),
      [device],
    );
  },
);
