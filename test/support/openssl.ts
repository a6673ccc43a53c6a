/** Tests that compare with OpenSSL are skipped on a machine without it. */

import { spawnSync } from 'node:child_process';
import test from 'ava';

export const hasOpenssl = spawnSync('openssl', ['version']).status === 0;
export const opensslTest = hasOpenssl ? test : test.skip;
