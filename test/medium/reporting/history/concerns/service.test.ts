/** Tests queries for past audits and records through a node's administration API. */

import test from 'ava';
import type { FindEntriesResponse__Output } from '#platform/wire/gen/taa/v1/FindEntriesResponse.js';
import type { ListAuditsResponse__Output } from '#platform/wire/gen/taa/v1/ListAuditsResponse.js';
import { viewRecord, type RecordJson } from '#operations/auditor/record-view.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { MS, S } from '../../../../support/state-machine/cluster.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { answerOf, clusterId, startFake } from '../../../../support/rpc/fake-node.js';

async function opened<T>(call: Parameters<typeof answerOf<T>>[0]): Promise<T> {
  const answer = await answerOf<T>(call);
  if (answer instanceof RpcError) throw answer;
  return answer;
}

const reasonOf = (answer: unknown): string => (answer instanceof RpcError ? answer.reason : 'OK');

test.serial(
  'at version 6, audits of a device come in pages, by time and outcome; records by what they are about',
  async (t) => {
    const { node, client } = await startFake(t);
    const story = new AuditedDevice(6);
    const times: bigint[] = [];
    for (const offset of [0n, 700n * MS, 0n]) {
      times.push(story.audit(offset));
      story.wait(60n * S);
    }
    for (const leaf of story.cluster.leaves) node.append(leaf);
    const log = client('taa.v1.LogService', 'administration', ['auditor', 'eve']);
    const audits = async (question: object): Promise<readonly [string[], string]> => {
      const { audits: found, next } = await opened<ListAuditsResponse__Output>((done) =>
        log.ListAudits({ device: story.device, count: 10, ...question }, done),
      );
      return [found.map(({ sequence }) => sequence), next];
    };
    t.deepEqual(await audits({}), [['1', '2', '3'], '0']);
    t.deepEqual(node.readers, [`taa://${clusterId}/auditor/eve`], 'who reads of others is told to the node');
    const [page, next] = await audits({ count: 2 });
    t.deepEqual(page, ['1', '2']);
    t.deepEqual(await audits({ start: next }), [['3'], '0']);
    t.deepEqual(await audits({ failed: true }), [['2'], '0']);
    t.deepEqual(await audits({ fromTaiNs: times[1], toTaiNs: times[2] }), [['3'], '0']);

    const types = async (question: object): Promise<readonly [(RecordJson | undefined)[], string]> => {
      const { entries, next: more } = await opened<FindEntriesResponse__Output>((done) =>
        log.FindEntries({ count: 10, ...question }, done),
      );
      return [entries.map(({ leaf }) => viewRecord(leaf)?.['type']), more];
    };
    t.deepEqual(await types({ type: 'certificate' }), [['certificate', 'certificate'], '0']);
    t.true((await types({ person: 'root-admin' }))[0].includes('registration'));
    const [newest, before] = await types({ device: story.device, newest: true, count: 2 });
    t.deepEqual(newest, ['confirmation', 'certificate']);
    t.deepEqual((await types({ device: story.device, newest: true, count: 2, end: before }))[0], [
      'measurement',
      'measurement',
    ]);
  },
);

test.serial(
  'an invalid history query is refused with its reason, and TSAs cannot query at all',
  async (t) => {
    const { client } = await startFake(t);
    const log = client('taa.v1.LogService', 'administration', ['auditor', 'eve']);
    for (const question of [{ count: 0 }, { count: 20_001 }, { count: 1, device: 'd\n' }])
      t.is(reasonOf(await answerOf((done) => log.ListAudits(question, done))), 'MALFORMED_MESSAGE');
    for (const question of [{ count: 0 }, { count: 257 }, { count: 1, type: 'x'.repeat(65) }])
      t.is(reasonOf(await answerOf((done) => log.FindEntries(question, done))), 'MALFORMED_MESSAGE');
    const own = client('taa.v1.LogService', 'clients', ['client', 'tsa1']);
    t.is(reasonOf(await answerOf((done) => own.ListAudits({ count: 1 }, done))), 'ROLE_NOT_ALLOWED');
  },
);
