/** Tests that a node derives a day's coverage statements, and compares them with those that other nodes have reported to the real state machine. */

import test from 'ava';
import type { DetachedBody } from '#audit/types.js';
import { equalBytes } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { DAY, HOUR } from '#base/time/types.js';
import { decodeCoverageStatement, encodeCoverageStatement } from '#evidence/coverage/statement.js';
import type { Logger } from '#node/core/environment.js';
import type { NodeCore } from '#node/core/node.js';
import { DailyCoverage } from '#node/runtime/reporting/daily-coverage.js';
import { generateKey } from '#platform/pki/signer.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { dueStatements, optIn, waitUntilDue } from '../../../../support/evidence/coverage.js';
import { unitCertificate } from '../../../../support/evidence/token-maker.js';

type Propose = (statements: readonly Uint8Array[]) => void;

/** Lets n1 poll once. @returns what it has logged */
async function deriveOnN1(
  { cluster }: AuditedDevice,
  propose: Propose = () => undefined,
): Promise<readonly string[]> {
  const logged: string[] = [];
  const bodies = cluster.steps.flatMap((step) => step.bodies);
  const readBody = (hash: Uint8Array, done: (error: null, body: DetachedBody | null) => void): void =>
    done(null, bodies.find((body) => equalBytes(body.hash, hash)) ?? null);
  const logger: Logger = {
    notify: ({ severity, code, message }) => void logged.push(`${severity} ${code} ${message}`),
  };
  const coverage = (statements: readonly Uint8Array[], done: (result: object) => void): void => {
    propose(statements);
    done({ status: 'accepted' });
  };
  const daily = new DailyCoverage({
    stateMachine: cluster.stateMachine,
    clusterTimeNow: cluster.now + HOUR,
    impairments: () => [],
    catchUp: { ledgerComplete: true },
    ledger: {
      get size() {
        return cluster.leaves.length;
      },
      leaves: (start: number, count: number, done: (error: null, leaves: readonly Uint8Array[]) => void) =>
        done(null, cluster.leaves.slice(start, start + count)),
    },
    nodeCommands: { coverage },
    options: {
      node: 'n1',
      genesis: cluster.genesis,
      environment: { verifier: nodeVerifier, logger, storage: { ledger: { readBody } } },
    },
  } as unknown as NodeCore);
  await daily.poll().finally(() => daily.close());
  return logged;
}

const withoutUnits = (statement: Uint8Array): Uint8Array =>
  encodeCoverageStatement({ ...decodeCoverageStatement(statement), units: [] });

/** A TSA whose first day, with one audit, is due. */
function withDueDay(): AuditedDevice {
  const tsa = new AuditedDevice();
  tsa.units([unitCertificate(generateKey('ecdsa-p256'))]);
  optIn(tsa);
  tsa.audit();
  waitUntilDue(tsa);
  return tsa;
}

async function dayReportedByN2(change: (statement: Uint8Array) => Uint8Array): Promise<AuditedDevice> {
  const tsa = withDueDay();
  const statements = ((await dueStatements(tsa)) ?? []).map(change);
  const step = tsa.cluster.propose('n2', { kind: 'coverage', statements });
  if (!step.accepted) throw new Error(step.reason);
  return tsa;
}

test('a node raises an alarm that names the node which derived other coverage statements', async (t) => {
  const logged = await deriveOnN1(await dayReportedByN2(withoutUnits));
  t.is(logged.length, 1);
  t.regex(logged[0] ?? '', /^alarm COVERAGE_DIFFERS n2 derived other coverage statements/);
});

test('a node logs nothing if another node derived the same coverage statements', async (t) => {
  t.deepEqual(await deriveOnN1(await dayReportedByN2((statement) => statement)), []);
});

test('after an outage, a node derives one confirmed day after the other without waiting for its next poll', async (t) => {
  const tsa = withDueDay();
  tsa.wait(2n * DAY);
  tsa.audit();
  let days = 0;
  const logged = await deriveOnN1(tsa, (statements) => {
    days += 1;
    for (const node of ['n2', 'n1']) tsa.cluster.propose(node, { kind: 'coverage', statements });
  });
  t.deepEqual({ days, logged }, { days: 3, logged: [] });
});

test('a node proposes a day that nobody confirms only once', async (t) => {
  const tsa = withDueDay();
  let proposals = 0;
  await deriveOnN1(tsa, (statements) => {
    proposals += 1;
    tsa.cluster.propose('n1', { kind: 'coverage', statements });
  });
  t.is(proposals, 1);
});
