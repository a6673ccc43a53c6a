/** Starts the agent's worker threads, and defines their messages. The permission to issue is never sent in a message, only through shared memory. */

import { Worker, parentPort, workerData } from 'node:worker_threads';
import type { AcceptedTokens } from '#sdk/core/tokens/token-log.js';
import type { Units } from '#evidence/moment/units.js';
import type { KeyPairOptions } from '#platform/pki/key-pair.js';
import type { AgentConfig } from './config.js';
import type { ProbingState } from './core/probing.js';
import type { AgentEvent, Log } from './log.js';
import { SharedState } from './shared-state.js';
import type { GateUpdate } from './tokens/ports.js';

/** `probing` is the state that the last run left, and starts the probes. */
type ToGate =
  | { readonly units: Units; readonly stolen: Units }
  | { readonly probing: ProbingState }
  | AcceptedTokens;

/** `changed`: look at the shared state now, and not at the next tick. `stop`: finish closing; the thread is ended afterwards. */
export type ToThread = 'changed' | 'stop' | { readonly keyPair: KeyPairOptions } | ToGate;
type FromThread =
  | 'ready'
  | 'stopped'
  | AgentEvent
  | GateUpdate
  | Uint8Array
  | { readonly isStalled: boolean };

interface ThreadData {
  readonly config: AgentConfig;
  readonly buffer: SharedArrayBuffer;
  readonly keyPair: KeyPairOptions | null;
}

export interface ThreadContext {
  readonly config: AgentConfig;
  readonly shared: SharedState;
  /** The thread's TLS certificate at its start, if it has one: that of the gate, or that for SignServer. */
  readonly keyPair: KeyPairOptions | null;
  readonly log: Log;
  readonly onGateUpdate: (update: GateUpdate) => void;
  /** Tokens to record (./tokens/recorder.ts). */
  readonly onBatch: (batch: Uint8Array) => void;
  /** The gate has given up waiting for a batch, or that batch has ended after all. */
  readonly onStall: (isStalled: boolean) => void;
}

export interface ThreadHandlers {
  readonly changed?: () => void;
  readonly useKeyPair?: (renewed: KeyPairOptions) => void;
  readonly receive?: (message: ToGate) => void;
  readonly stop: () => Promise<void>;
}

export interface Thread {
  send(message: Exclude<ToThread, 'stop'>): void;
  /** Resolves when the thread has ended, also if it had before. */
  stop(): Promise<void>;
}

/**
 * Resolves when the thread is ready, and rejects if it cannot start.
 * @param failed called if it ends later by itself
 */
export function startThread(
  file: URL,
  { config, shared, keyPair, log, onGateUpdate, onBatch, onStall }: ThreadContext,
  failed: (error: unknown) => void,
): Promise<Thread> {
  const data: ThreadData = { config, buffer: shared.buffer, keyPair };
  const worker = new Worker(file, { workerData: data });
  const ended = new Promise<void>((resolve) => worker.once('exit', () => resolve()));
  const send = (message: ToThread): void => worker.postMessage(message);
  const stop = (): Promise<void> => {
    send('stop');
    return ended;
  };
  return new Promise((resolve, reject) => {
    let onError = reject;
    worker.on('error', (error) => onError(error));
    worker.on('message', (message: FromThread) => {
      if (message === 'ready') {
        onError = failed;
        resolve({ send, stop });
      } else if (message === 'stopped') void worker.terminate();
      else if (message instanceof Uint8Array) onBatch(message);
      else if ('isStalled' in message) onStall(message.isStalled);
      else if ('condition' in message) onGateUpdate(message);
      else log(message);
    });
  });
}

/** The other side of `startThread`. What `start` throws or rejects with reaches the main thread as the worker's error. */
export async function runThread(start: (context: ThreadContext) => Promise<ThreadHandlers>): Promise<void> {
  const { config, buffer, keyPair } = workerData as ThreadData;
  const post = (message: FromThread): void => parentPort?.postMessage(message);
  const handlers = await start({
    config,
    shared: new SharedState(buffer),
    keyPair,
    log: post,
    onGateUpdate: post,
    onBatch: post,
    onStall: (isStalled) => post({ isStalled }),
  });
  parentPort?.on('message', (message: ToThread) => {
    if (message === 'stop') void handlers.stop().then(() => post('stopped'));
    else if (message === 'changed') handlers.changed?.();
    else if ('keyPair' in message) handlers.useKeyPair?.(message.keyPair);
    else handlers.receive?.(message);
  });
  post('ready');
}
