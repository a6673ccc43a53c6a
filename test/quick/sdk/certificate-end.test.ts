/** Tests that a TSA is warned before its TLS certificate expires. An open session outlives the certificate, so the expiry would otherwise go unnoticed. */

import { mock } from 'node:test';
import test from 'ava';
import type { ExecutionContext } from 'ava';
import { connect } from '#sdk/index.js';
import type { TsaClient } from '#sdk/index.js';
import { everyTick } from '#sdk/ticks.js';
import { checkOwnFiles } from '#agent/check.js';
import { readAgentConfig } from '#agent/config.js';
import { writeAgentFiles } from '../../support/agent/setup.js';
import { nowSeconds } from '../../support/platform/pki/material.js';
import { until } from '../../support/rpc/fake-node.js';
import { RealCluster, clientOptions, pemOf } from '../../support/sdk/real-cluster.js';
import { mockTimers } from '../../support/mock-timers.js';

const cluster = new RealCluster();
const DAY_S = 86_400;

/** A TSA whose certificate ends after so many days, and what it is told of that. Nobody listens at its endpoints. */
function tsaWith(t: ExecutionContext, days: number): { client: TsaClient; told: string[] } {
  const endpoints = ['n1', 'n2'].map((node) => ({ node, address: '127.0.0.1:9' }));
  const tls = pemOf(cluster.material('client', 'tsa-1', { notAfter: nowSeconds() + days * DAY_S }));
  const client = connect({ ...clientOptions(t, cluster, endpoints), tls });
  const told: string[] = [];
  client.on('error', ({ code, message }) => {
    if (code === 'CERTIFICATE_ENDS') told.push(/this TSA ([^.]+)\./.exec(message)?.[1] ?? message);
  });
  return { client, told };
}

test.serial('a TSA is told at its start that its certificate is about to end', async (t) => {
  const { client, told } = tsaWith(t, 30.5);
  await until(() => told.length > 0, 'the warning');
  t.deepEqual(told, ['expires in 30 days']);
  await client.close();
});

test.serial('a running TSA is warned daily from two months before its certificate expires', async (t) => {
  // All clients share one timer for their ticks. That timer stays real, or two months would take a hundred million ticks.
  t.teardown(everyTick(() => undefined));
  mockTimers(t, { apis: ['setInterval', 'Date'], now: Date.now() });
  const { client, told } = tsaWith(t, 61.5);
  const pass = (days: number): void => {
    for (let day = 0; day < days; day += 1) mock.timers.tick(DAY_S * 1000);
  };
  pass(1);
  t.deepEqual(told, []);
  pass(2);
  t.deepEqual(told, ['expires in 59 days', 'expires in 58 days']);
  pass(59);
  t.is(told.length, 61);
  t.is(told.at(-1), 'has expired');
  const closed = client.close();
  mock.timers.reset();
  await closed;
});

test.serial('the check of an agent is not ok in the last 60 days of its certificate', async (t) => {
  const checks = [60.5, 59.5, 0.5].map((days) => {
    const options = clientOptions(t, cluster, [{ node: 'n1', address: '127.0.0.1:9' }]);
    const tls = pemOf(cluster.material('client', 'tsa-1', { notAfter: nowSeconds() + days * DAY_S }));
    return checkOwnFiles(readAgentConfig(writeAgentFiles(options.store, { ...options, tls }, {})));
  });
  const levels = (await Promise.all(checks)).map(({ level }) => level);
  t.deepEqual(levels, ['ok', 'note', 'problem']);
});
