/** A port of 127.0.0.1 that drops every SYN, like a site without power. Linux does that while the queue of a listener is full. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { Worker } from 'node:worker_threads';

/** Node accepts every connection at once, so the listener needs a thread that stands still. */
const LISTENER = `
  const { parentPort, workerData } = require('node:worker_threads');
  require('node:net').createServer().listen({ host: '127.0.0.1', port: workerData, backlog: 1 }, () => {
    parentPort.postMessage('listening');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });`;

/** @returns a function that frees the port */
export async function dropSyns(port: number): Promise<() => Promise<unknown>> {
  const worker = new Worker(LISTENER, { eval: true, workerData: port, execArgv: [] });
  await once(worker, 'message');
  // The queue takes one connection more than its backlog.
  for (let queued = 0; queued < 2; queued++) {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    socket.destroy();
  }
  return () => worker.terminate();
}
