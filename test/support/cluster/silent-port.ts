/** Opens a port on loopback that drops every SYN, like a site behind a firewall: its listener never accepts, and its backlog is full. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { Worker } from 'node:worker_threads';

const LISTENER = `
  const { parentPort, workerData: port } = require('node:worker_threads');
  const server = require('node:net').createServer().listen({ host: '127.0.0.1', port, backlog: 1 }, () => {
    parentPort.postMessage(server.address().port);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });`;

/** @param wanted 0 takes any free port */
export async function silentPort(
  wanted = 0,
): Promise<{ readonly port: number; readonly close: () => Promise<void> }> {
  const worker = new Worker(LISTENER, { eval: true, execArgv: [], workerData: wanted });
  const [port] = (await once(worker, 'message')) as [number];
  // Linux queues one connection more than the backlog.
  const queued = [connect(port, '127.0.0.1'), connect(port, '127.0.0.1')];
  await Promise.all(queued.map((socket) => once(socket, 'connect')));
  // A closed connection keeps its place in the queue.
  for (const socket of queued) socket.destroy();
  const close = async (): Promise<void> => {
    await worker.terminate();
  };
  return { port, close };
}
