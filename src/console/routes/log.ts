/** The server side of the Log page: record search and inclusion proofs. Subscribers get only their own devices' records. */

import { fetchCurrentStatus, fetchClients } from '#operations/cluster-client/answers.js';
import { proveLeaf } from '#operations/auditor/evidence/leaf-proof.js';
import { fetchFrozenTimes } from '#operations/operator/frozen-times.js';
import { toBase64 } from '#base/base64.js';
import { bytesOf } from '#base/bytes.js';
import { readSpan } from '#platform/files/written-instant.js';
import { WrittenValueError } from '#platform/files/written-value.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { survey } from '#operations/cluster-client/survey.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { firstAt } from '#reporting/reports/scan.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { parseIdentity } from '#evidence/identity.js';
import { jsonHandler, Refusal, fileHandler, type ConsolePage, type RequestFields } from '../route.js';
import {
  findRecords,
  filterOptions,
  oneRecord,
  proofFile,
  proofOf,
  type Filter,
  type FilterOptions,
  type LogRecord,
} from '../view/log/api.js';
import { catalogue, recordOf } from '../record-text.js';

const PAGE = 25;

async function readFilterOptions(connection: Connection): Promise<FilterOptions> {
  const clients = await fetchClients(connection);
  const devices = clients
    .map(({ device, identity }) => ({ id: device, name: parseIdentity(identity).name }))
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  if (openLog(connection).isPartial) return { devices, types: [], nodes: [], people: [] };
  const [status, people] = await Promise.all([
    fetchCurrentStatus(connection),
    connection.call('ListPeople', {}),
  ]);
  return {
    devices,
    types: [...catalogue.keys()],
    nodes: status.nodes.map(({ node }) => node),
    people: people.value.people.map(({ name }) => name),
  };
}

async function leafAt(connection: Connection, leaf: number): Promise<Uint8Array> {
  const [bytes] = await openLog(connection).page(leaf, 1);
  if (bytes === undefined) throw new Refusal('BEYOND_LOG', `there is no record ${leaf}`);
  return bytes;
}

/** The end of the period that the text names; a day or a month is included in full. */
function endOf(text: string): TaiNs | 'unreadable' {
  try {
    return readSpan(text, builtinLeapTable).to;
  } catch (error) {
    if (error instanceof WrittenValueError) return 'unreadable';
    throw error;
  }
}

async function find(connection: Connection, query: RequestFields<Filter & { end: number }>) {
  const log = openLog(connection);
  const size = await log.size();
  const until = query.text('until') === '' ? null : endOf(query.text('until'));
  if (until === 'unreadable') return { records: [], older: 0, size, fault: true } as const;
  const last = async (): Promise<number> =>
    until === null ? size : firstAt((leaf) => leafAt(connection, leaf), until, size);
  const end = Math.min(size, query.number('end') || (await last()));
  // A node would read 0 as the end of the log.
  if (end === 0) return { records: [], older: 0, size };
  const frozenTimes = await fetchFrozenTimes(connection);
  const filter = {
    type: query.text('type'),
    device: query.text('device'),
    node: query.text('node'),
    person: query.text('person'),
  };
  if (Object.values(filter).some((value) => value !== '')) {
    const { entries, next } = (
      await connection.call('FindEntries', { ...filter, end, count: PAGE, newest: true })
    ).value;
    return {
      records: entries.map(({ index, leaf }) => recordOf(Number(index), leaf, frozenTimes)).reverse(),
      older: Number(next),
      size,
    };
  }
  // An unfiltered listing does not need the history index, which a node may still be building.
  const records: LogRecord[] = [];
  const start = Math.max(0, end - PAGE);
  for await (const { index, leaf } of log.leaves(start, end))
    records.unshift(recordOf(index, leaf, frozenTimes));
  return { records, older: start, size };
}

/** @param genesis the genesis file that the user trusts; null to use a node's */
export const logPage = (genesis: Uint8Array | null): ConsolePage => ({
  id: 'log',
  title: { en: 'Log', ja: 'ログ' },
  module: 'view/log/page.js',
  style: 'browser/records.css',
  routes: [
    jsonHandler(filterOptions, (_query, { connection }) => readFilterOptions(connection)),
    jsonHandler(findRecords, (query, { connection }) => find(connection, query)),
    jsonHandler(oneRecord, async (query, { connection }) => {
      const bytes = await leafAt(connection, query.number('leaf'));
      const record = recordOf(query.number('leaf'), bytes, await fetchFrozenTimes(connection));
      return { ...record, bytes: toBase64(bytes), years: catalogue.get(record.type)?.minimumYears ?? null };
    }),
    jsonHandler(proofOf, async (query, { connection }) => {
      const log = openLog(connection);
      // A cluster that can publish answers with a checkpoint of all its records. Waiting for this leaf would outlast every deadline in an outage.
      const { note, size, members } = await log.checkpoint();
      if (size <= query.number('leaf'))
        return { unpublished: (await survey(connection)).isTimeKnown ? 'other' : 'noTime' } as const;
      const { path } = await log.inclusionProof(query.number('leaf'), size);
      return {
        genesis: toBase64(genesis ?? (await connection.call('GetGenesis', {})).value.genesis),
        isOwnGenesis: genesis !== null,
        checkpoint: toBase64(note),
        members: toBase64(members),
        path: path.map(toBase64),
      };
    }),
    fileHandler(proofFile, async (query, { connection }) => {
      const { text } = await proveLeaf(openLog(connection), query.number('leaf'), null);
      return { name: `leaf-${query.number('leaf')}.proof`, bytes: bytesOf(text) };
    }),
  ],
});
