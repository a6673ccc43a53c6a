/**
 * Provides `opensslTest`, which skips a test on a machine without OpenSSL 3 or later. The `openssl` of macOS is LibreSSL, which lacks the
 * options that the tests use.
 */

import { spawnSync } from 'node:child_process';
import test from 'ava';
import { needs } from './needs.js';

const version = spawnSync('openssl', ['version'], { encoding: 'utf8' });

export const hasOpenssl = version.status === 0 && /^OpenSSL ([3-9]|\d\d)/.test(version.stdout);
export const opensslTest = hasOpenssl ? test : needs('openssl', test.skip);
