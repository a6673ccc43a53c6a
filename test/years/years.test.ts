/**
 * Tests a production cluster through eleven years, and a second cluster whose warnings are ignored. `npm run test:years` runs these tests,
 * which need libfaketime.
 */

import ava, { type ExecutionContext } from 'ava';
import { dateOf } from '#state-machine/expiry/texts.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { DAY_S, HOUR_MS } from '#base/time/types.js';
import { until } from '../support/cluster/until.js';
import { Operator } from '../support/years/operator.js';
import {
  ADMINISTRATORS,
  FIRST_ROOT,
  libfaketime,
  NODES,
  ProductionCluster,
} from '../support/years/production-cluster.js';

const test = libfaketime === undefined ? ava.serial.skip : ava.serial;

/** Shortly before the expiry that the built-in leap list states. Nobody ever approves another list. */
const BIRTH = Number(builtinLeapTable.expiresPosix) - 20 * DAY_S + 3 * 3600;
const MAX_COMMANDS_A_YEAR = 20;
/** This operator never replaces a key, which must not end the service. */
const OLD_KEYS = /the TLS keys of .* keyLife.*/;
const SUPERSEDED = /another root of the genesis lasts longer|\(unit\)/;

async function firstDay(t: ExecutionContext, birth = BIRTH) {
  t.timeout(2 * HOUR_MS);
  const cluster = await ProductionCluster.start(t, birth);
  const operator = new Operator(cluster);
  await cluster.stamp('warm-up.tsr');
  await operator.followWarnings();
  await stampForYes(cluster, 'first');
  await operator.awaitQuiet();
  return { cluster, operator };
}

/** A Yes needs an audit on either side of the token. */
async function stampForYes(cluster: ProductionCluster, name: string): Promise<void> {
  await cluster.stamp(`${name}.tsr`);
  await until(`a Yes for ${name}.tsr`, async () => {
    await cluster.succeed(
      `taactl cert get tsa-1 --token ${name}.tsr --out ${name}-$$; taactl cert verify ${name}-$$.bracket --token ${name}.tsr`,
    );
    return true;
  });
}

async function checkService(t: ExecutionContext, cluster: ProductionCluster): Promise<void> {
  const today = dateOf(cluster.now);
  await stampForYes(cluster, today);
  await cluster.succeed(`taactl cert get tsa-1 --token first.tsr --out first-${today}`);
  t.regex(
    await cluster.succeed(`taactl cert verify first-${today}.bracket --token first.tsr --final`),
    /\bYes\b/,
  );
}

test('a cluster that is made after the stated expiry of the leap list issues, and nothing warns of the list', async (t) => {
  const { cluster } = await firstDay(t, BIRTH + 37 * DAY_S);
  t.regex(await cluster.succeed('taactl clock leap'), /^tokyo .* none +a9bad145 +never /m);
  t.regex(await cluster.metrics(), /^taa_clock_leap_table_left_days\S* 99999$/m);
  for (const node of NODES) t.notRegex(cluster.journal(node), /LEAP_TABLE/);
});

test('a cluster outlives its first root on at most 20 printed commands a year', async (t) => {
  const { cluster, operator } = await firstDay(t);
  const configuredFiles = 'cat nodes/*/tls.crt taactl/*/*.crt agent/enrolment.json';
  const configured = await cluster.succeed(configuredFiles);
  let warnings = '';
  // The first visit falls 35 days before the end of the first year.
  for (let visit = 1; visit <= 12; visit++) {
    await cluster.skipDays(visit === 1 ? 330 : 366);
    await cluster.stamp('before.tsr');
    t.regex(await cluster.metrics(), /^taa_compliance_expiry_entries\{kind="tsa",urgency="soon"\} 1$/m);
    operator.beginYear();
    warnings += `${await operator.followWarnings()}\n`;
    t.is(OLD_KEYS.test(warnings), visit >= 5, 'keys are due after five years');
    await operator.awaitQuiet(SUPERSEDED, OLD_KEYS);
    await checkService(t, cluster);
    const commands = operator.commands.filter((line) => !line.includes('add-unit'));
    const visits = commands.flatMap((line) => /--authority (\w+)/.exec(line)?.[1] ?? []);
    console.log(`${dateOf(cluster.now)}: ${commands.length} commands, root ${visits.join()}`);
    t.true(commands.length <= MAX_COMMANDS_A_YEAR, commands.join('\n'));
    t.is(visits.length, 1);
  }
  for (const announced of ['admin/tanaka', 'client/tsa-1 (unit)', 'root/'])
    t.true(warnings.includes(announced), announced);
  t.notRegex(warnings, /leap/);
  t.notRegex(
    warnings.split(OLD_KEYS).join(''),
    /node\/|expired/,
    'nodes are renewed with the others, before they are due',
  );
  await operator.awaitQuiet(OLD_KEYS);
  t.is(await cluster.succeed(configuredFiles), configured);
  await cluster.succeed('taactl audit verify');

  // As after a restore from a backup: the nodes have only their first certificates, whose root has ended, and do not know each other's.
  await cluster.succeed('rm nodes/*/data/tls-renewed.crt nodes/*/data/peer-certificates.pem');
  await cluster.skipDays(1);
  await checkService(t, cluster);
});

test('after two years of ignored warnings each failure names its cause, and the guide leads back', async (t) => {
  const { cluster, operator } = await firstDay(t);
  await cluster.skipDays(730);
  const lockedOut = await cluster.run('taactl client stop tsa-1 --reason test');
  t.is(lockedOut.code, 5);
  t.true(lockedOut.err.includes(`your certificate expired on ${dateOf(BIRTH + 365 * DAY_S)}`), lockedOut.err);
  await until('the agent to name the cause', () =>
    /certificate has expired.*ended on/.test(cluster.journal('agent')),
  );
  t.regex((await cluster.run('taa-agent check --config agent.yaml')).out, /certificate has expired/);

  // A year later the certificates of the nodes have ended too.
  await cluster.skipDays(370);
  t.regex(cluster.journal('tokyo'), /issuing certificate of tokyo has expired/);
  t.regex(await cluster.metrics(), /^taa_compliance_expiry_entries\{kind="issuing",urgency="over"\} 3$/m);
  await cluster.succeed(
    `taactl ca renew people/*.crt nodes/*/tls.crt --genesis genesis ${FIRST_ROOT} --out by-hand`,
  );
  for (const name of ADMINISTRATORS)
    await cluster.succeed(`cp by-hand/admin-${name}.crt taactl/${name}/${name}.crt`);
  t.regex((await cluster.run('taactl status')).err, /node's TLS certificate has expired.*taactl ca renew/);
  for (const node of NODES) await cluster.succeed(`cp by-hand/node-${node}.crt nodes/${node}/tls.crt`);
  await until('the nodes to load their certificates', () =>
    NODES.every((node) => cluster.journal(node).includes('CERTIFICATE_RENEWED')),
  );
  t.regex(await cluster.succeed('taactl status'), /ISSUING_CERTIFICATE_EXPIRED/);
  for (const name of ADMINISTRATORS) await cluster.succeed('taactl expiry', name);
  const warnings = await operator.followWarnings();
  t.notRegex(warnings, /leap/);
  t.regex(warnings, /client\/tsa-1 expired on .* hand over its file/);
  await cluster.succeed(`
    taactl client enrol renewed-*/client-tsa-1.crt --subscriber s-0001 --out again.enrolment
    taa-agent enrol --config agent.yaml again.enrolment`);
  cluster.startAgent();
  await operator.awaitQuiet();
  await checkService(t, cluster);
});
