/** Tests that gRPC reflection lists a listener's services and serves their descriptors to a tool like grpcurl, and does so only in a laboratory. */

import test from 'ava';
import type { ListenerName } from '#platform/wire/methods.js';
import { fileDescriptorCodec, type FileDescriptor } from '#rpc/services/reflection-descriptors.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { cluster, serverIdentity, startFake, type TestServers } from '../../../support/rpc/fake-node.js';
import { reflect, versions, type Question, type Reflect } from '../../../support/rpc/reflection-client.js';

/** As an auditor; the administration listener knows that role, as all do. */
const ask = ({ servers }: TestServers, listener: ListenerName, method: Reflect, question: Question) =>
  reflect(
    servers.ports[listener],
    [cluster.material('auditor', 'someone'), serverIdentity],
    method,
    question,
  );

const nobody = { append: () => undefined };

test.serial('a laboratory lists what each listener serves, and describes it', async (t) => {
  const fake = await startFake(t, { lab: nobody });
  for (const method of versions) {
    for (const [listener, services] of [
      ['peers', ['taa.v1.ConsensusService']],
      [
        'clients',
        ['taa.v1.LogService', 'taa.v1.ReportService', 'taa.v1.SubscriberService', 'taa.v1.TimeService'],
      ],
      ['administration', ['taa.v1.AdminService', 'taa.v1.LabService', 'taa.v1.LogService']],
    ] as const) {
      const listed = await ask(fake, listener, method, { listServices: '*' });
      if (listed instanceof RpcError) return t.fail(listed.message);
      const names = listed.listServicesResponse?.service.map(({ name }) => name).sort();
      t.deepEqual(names, ['grpc.health.v1.Health', ...services], `${listener} ${method.path}`);
      for (const symbol of services) {
        const described = await ask(fake, listener, method, { fileContainingSymbol: symbol });
        if (described instanceof RpcError) return t.fail(described.message);
        const files = described.fileDescriptorResponse?.fileDescriptorProto ?? [];
        const name = symbol.slice('taa.v1.'.length);
        t.true(
          files.some((file) => Buffer.from(file).includes(name)),
          `${symbol} on ${listener}`,
        );
      }
    }
  }
  t.deepEqual(fake.node.denials, []);
});

test.serial(
  'the reflected descriptors obey the rules that Go and Python enforce, and name fields as proto/ does',
  async (t) => {
    const fake = await startFake(t, { lab: nobody });
    const fileWith = async (symbol: string): Promise<FileDescriptor> => {
      const answer = await ask(fake, 'clients', versions[0] as Reflect, { fileContainingSymbol: symbol });
      if (answer instanceof RpcError) throw answer;
      return fileDescriptorCodec().decode(answer.fileDescriptorResponse?.fileDescriptorProto[0] as Buffer);
    };
    const taa = await fileWith('taa.v1.TimeService');
    const rpc = await fileWith('google.rpc.Status');
    const any = await fileWith('google.protobuf.Any');
    t.deepEqual([taa.dependency, rpc.dependency, any.dependency], [[], [any.name], []]);

    const maps = [...taa.messageType, ...rpc.messageType].flatMap(({ name, field, nestedType }) =>
      nestedType
        .filter(({ options }) => options?.mapEntry)
        .map((entry) => ({
          name,
          entry: entry.name,
          field: field.find(({ typeName }) => typeName === entry.name)?.name,
        })),
    );
    t.deepEqual(
      maps.find(({ name }) => name === 'Notice'),
      { name: 'Notice', entry: 'ValuesEntry', field: 'values' },
    );
    for (const { name, entry, field = '' } of maps)
      t.is(entry.toLowerCase(), `${field.replaceAll('_', '')}entry`, name);

    t.like(taa.messageType.find(({ name }) => name === 'Instant')?.field[0], {
      name: 'earliest_tai_ns',
      jsonName: 'earliestTaiNs',
    });
  },
);

test.serial('a cluster that is no laboratory has no reflection', async (t) => {
  const fake = await startFake(t);
  for (const method of versions) {
    const answer = await ask(fake, 'administration', method, { listServices: '*' });
    t.is(answer instanceof RpcError ? answer.reason : 'OK', 'METHOD_UNKNOWN');
  }
});
