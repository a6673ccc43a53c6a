/** Tests that compare with OpenSSL are skipped on a machine without it. */

import { spawnSync } from 'node:child_process';
import test from 'ava';
import { needs } from './needs.js';

export const hasOpenssl = spawnSync('openssl', ['version']).status === 0;
export const opensslTest = hasOpenssl ? test : needs('openssl', test.skip);
