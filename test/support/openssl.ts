/** Tests that compare with OpenSSL are skipped on a machine without it. The `openssl` of macOS is LibreSSL, which lacks their options. */

import { spawnSync } from 'node:child_process';
import test from 'ava';
import { needs } from './needs.js';

const version = spawnSync('openssl', ['version'], { encoding: 'utf8' });

export const hasOpenssl = version.status === 0 && /^OpenSSL ([3-9]|\d\d)/.test(version.stdout);
export const opensslTest = hasOpenssl ? test : needs('openssl', test.skip);
