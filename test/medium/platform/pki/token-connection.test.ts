/** Tests that a node does not wait for ever for a PKCS#11 signer process that never answers, and leaves no such process behind. */

import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { mock } from 'node:test';
import test from 'ava';
import { TokenConnection } from '#platform/pki/signers/pkcs11/connection.js';
import { TokenError } from '#platform/pki/signers/pkcs11/errors.js';
import { parseTokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import { mockTimers } from '../../../support/mock-timers.js';

const HANG_TIMEOUT_MS = 20_000;

test.serial(
  'each silent signer process is killed, its requests fail, and the next request starts another',
  async (t) => {
    const children: ChildProcess[] = [];
    const onChild = (message: unknown): void =>
      void children.push((message as { process: ChildProcess }).process);
    subscribe('child_process', onChild);
    t.teardown(() => unsubscribe('child_process', onChild));
    const connection = new TokenConnection();
    const results: string[] = [];
    const uri = parseTokenUri('pkcs11:token=taa;object=log?module-path=/nonexistent/module.so');
    const request = (): void =>
      connection.request({ operation: { kind: 'describe' }, uri }, (result) =>
        results.push(result instanceof TokenError ? result.code : 'answered'),
      );

    // No answer can arrive in between, because the thread never waits.
    mockTimers(t, { apis: ['setTimeout'] });
    request();
    mock.timers.tick(HANG_TIMEOUT_MS / 2);
    request();
    mock.timers.tick(HANG_TIMEOUT_MS / 2);
    t.deepEqual(results, ['PKCS11_FAILED', 'PKCS11_FAILED'], 'further requests do not lengthen the wait');
    request();
    connection.close();
    request();
    mock.timers.reset();

    await Promise.all(children.map((child) => once(child, 'exit')));
    t.deepEqual(
      children.map(({ signalCode }) => signalCode),
      ['SIGKILL', 'SIGKILL'],
    );
    t.is(results.length, 2, 'a closed connection calls nobody back');
  },
);
