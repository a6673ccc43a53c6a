/**
 * Tests each network client of a node's clock on real sockets when its server stops responding, or moves to another address. In each case,
 * responses must arrive again without an operator's help, and no socket may leak.
 */

import { freePorts } from '#lab/ports.js';
import { until } from '../../support/cluster/until.js';
import { testCells, type Cell } from '../../support/network/cells.js';
import { countSocketsTo } from '../../support/network/kernel-sockets.js';
import { nameFor } from '../../support/network/names.js';
import { clockClients } from '../../support/network/clock-clients.js';

const POLL_MS = 200;
const PATIENCE_MS = 60_000;

async function run(cell: Cell, start: typeof clockClients.NTP, hasMoved: boolean): Promise<void> {
  const name = nameFor('127.0.0.1');
  const [port = 0] = await freePorts(1);
  const client = start(cell, { host: name.host, port });
  const polling = setInterval(() => client.ask(), POLL_MS);
  cell.teardown(() => {
    clearInterval(polling);
    client.close();
  });
  const answered = (what: string, before = client.answers()): Promise<void> =>
    until(what, () => client.answers() > before + 3, PATIENCE_MS);
  const server = await client.serve('127.0.0.1');
  await answered('answers on a sound network');
  server.fallSilent();
  await until('requests to end in the silence', client.hasGivenUp, PATIENCE_MS);
  if (hasMoved) {
    await client.serve('127.0.0.2');
    name.moveTo('127.0.0.2');
  } else server.comeBack();
  await answered('answers after the fault');
  // Before the client is closed: a request must close its socket by itself.
  clearInterval(polling);
  const isClean = (): boolean => countSocketsTo(port, 'udp') + countSocketsTo(port, 'tcp') === 0;
  await until('the sockets to be closed', isClean, PATIENCE_MS);
}

testCells(
  Object.entries(clockClients).flatMap(([client, start]) => [
    [`${client} goes on after a silent server`, (cell: Cell) => run(cell, start, false)] as const,
    [
      `${client} goes on after a new address, while the old one is silent`,
      (cell: Cell) => run(cell, start, true),
    ] as const,
  ]),
);
