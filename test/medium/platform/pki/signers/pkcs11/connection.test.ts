/** Tests a node's connection to the child process that signs with a PKCS#11 token. Stub processes answer, end and fail on the test's command. */

import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import { PassThrough } from 'node:stream';
import { mock } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { TokenConnection } from '#platform/pki/signers/pkcs11/connection.js';
import { TokenError } from '#platform/pki/signers/pkcs11/errors.js';
import type { TokenRequest } from '#platform/pki/signers/pkcs11/protocol.js';
import { parseTokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import { replaceFs, systemError } from '../../../../../support/replaced-fs.js';
import { mockTimers } from '../../../../../support/mock-timers.js';

const HANG_TIMEOUT_MS = 20_000;
const FAILED = 'PKCS11_FAILED';

class ScriptedProcess extends EventEmitter {
  readonly stdin = new PassThrough();
  readonly answers = new PassThrough();
  readonly stdio = [this.stdin, null, null, this.answers];
  killed = false;

  kill(): void {
    this.killed = true;
  }

  async say(line: string): Promise<void> {
    this.answers.write(`${line}\n`);
    await setImmediate();
  }

  sign(signature: string): Promise<void> {
    return this.say(JSON.stringify({ signature }));
  }
}

function scriptedConnection(t: ExecutionContext) {
  const processes: ScriptedProcess[] = [];
  const spawn = mock.fn(() => {
    processes.push(new ScriptedProcess());
    return processes.at(-1);
  });
  replaceFs(t, childProcess, 'spawn', spawn);
  mockTimers(t, { apis: ['setTimeout', 'Date'] });
  const connection = new TokenConnection();
  const results: string[] = [];
  /** @returns the newest process */
  const request = (token = 'safe', pinSource = '/pin'): ScriptedProcess => {
    const uri = parseTokenUri(`pkcs11:token=${token};object=log?module-path=/a.so&pin-source=${pinSource}`);
    connection.request({ operation: { kind: 'describe' }, uri }, (result) =>
      results.push(result instanceof TokenError ? result.code : result.signature),
    );
    return processes.at(-1) ?? new ScriptedProcess();
  };
  return { connection, request, results, processes, spawn };
}

test.serial('one signer process serves all requests, and each gets its own answer', async (t) => {
  const { connection, request, results, processes } = scriptedConnection(t);
  const signer = request();
  request();
  const uri = parseTokenUri('pkcs11:object=log?module-path=/a.so');
  connection.request({ operation: { kind: 'describe' }, uri }, () => results.push('the third'));
  await signer.say('noise of a library');
  await signer.sign('second');
  await signer.sign('');
  t.deepEqual(results, [FAILED, 'second', 'the third']);
  t.is(processes.length, 1);
});

test.serial('each answer gives the signer process its whole time again, and an idle one lives', async (t) => {
  const { request, results } = scriptedConnection(t);
  const signer = request();
  request();
  for (const signature of ['first', 'second']) {
    mock.timers.tick(HANG_TIMEOUT_MS - 1);
    await signer.sign(signature);
  }
  mock.timers.tick(2 * HANG_TIMEOUT_MS);
  t.false(signer.killed);

  request();
  request();
  await signer.sign('third');
  mock.timers.tick(HANG_TIMEOUT_MS);
  t.deepEqual(results, ['first', 'second', 'third', FAILED]);
});

test.serial('the last words and the end of a killed signer process do not reach its successor', async (t) => {
  const { request, results } = scriptedConnection(t);
  const hung = request();
  mock.timers.tick(HANG_TIMEOUT_MS);
  const successor = request();
  await hung.sign('of the earlier message');
  hung.emit('exit', null, 'SIGKILL');
  await successor.sign('right');
  t.deepEqual(results, [FAILED, 'right']);
});

test.serial(
  'a signer process that cannot start or dies fails its request at once, and is replaced',
  async (t) => {
    const { request, results, spawn } = scriptedConnection(t);
    spawn.mock.mockImplementationOnce(() => {
      throw systemError('ENOMEM');
    });
    request();
    request().emit('error', systemError('EAGAIN'));
    const dying = request();
    dying.stdin.emit('error', systemError('EPIPE'));
    dying.answers.emit('error', systemError('ECONNRESET'));
    dying.emit('exit', null, 'SIGSEGV');
    await request().sign('again');
    t.deepEqual(results, [FAILED, FAILED, FAILED, 'again']);
  },
);

test.serial('closing lets an idle signer process log out and end by itself', async (t) => {
  const { connection, request } = scriptedConnection(t);
  const signer = request();
  await signer.sign('');
  connection.close();
  t.true(signer.stdin.writableEnded);
  t.false(signer.killed);
});

test.serial(
  'a signer process learns when the first success with its token and PIN file was sent',
  async (t) => {
    const { request } = scriptedConnection(t);
    const pinWorkedAt = async (answer: object, token: string, pinSource?: string) => {
      const signer = request(token, pinSource);
      const sent = JSON.parse(String(signer.stdin.read())) as TokenRequest;
      mock.timers.tick(1_000);
      await signer.say(JSON.stringify(answer));
      return sent.pinWorkedAt;
    };
    const success = { signature: '' };
    await pinWorkedAt({ error: 'PKCS11_PIN_WRONG', message: '' }, 'tokyo');
    t.is(await pinWorkedAt(success, 'tokyo'), undefined);
    t.is(await pinWorkedAt(success, 'tokyo'), 1_000);
    t.is(await pinWorkedAt(success, 'tokyo'), 1_000, 'a later success may have needed no login');
    t.is(await pinWorkedAt(success, 'osaka'), undefined);
    t.is(await pinWorkedAt(success, 'tokyo', '/another'), undefined);
  },
);
