/** Tests what `taactl` tells the staff on the day of a stolen unit, against the real state machine behind a real listener. */

import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { createUnit } from '#lab/rfc3161/unit.js';
import { encodePem } from '#platform/pki/pem.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { Holder } from '../../../../support/evidence/openssl-ca.js';
import { needs } from '../../../../support/needs.js';
import { hasOpenssl } from '../../../../support/openssl.js';
import { fakeHistory } from '../../../../support/reporting/history/fake-history.js';
import { commandLineOf, serveCluster } from '../../../../support/taactl/served-cluster.js';

const caTest = hasOpenssl ? test.serial : needs('openssl', test.serial.skip);

const VALIDITY = { notBefore: 1e9, notAfter: 4e9 };
const stolen = createUnit('Stolen', VALIDITY).certificate;
const next = createUnit('Next', VALIDITY).certificate;

const shortHashOf = (der: Uint8Array): string => createHash('sha256').update(der).digest('hex').slice(0, 16);

interface Step {
  readonly step: string;
  readonly text: string;
  readonly commands: readonly string[];
}

async function tsaWithUnit(t: ExecutionContext) {
  const tsa = new AuditedDevice();
  tsa.units([stolen]);
  const served = await serveCluster(t, tsa.keyed);
  const { backend } = served.node;
  backend.admin.genesis = () => tsa.genesisFile;
  backend.log.body = async (hash) => {
    const { salt, body } = await tsa.log().body(hash);
    return { salt, bytes: body };
  };
  Object.assign(backend.history, fakeHistory(tsa.cluster.leaves));
  const directory = directoryFor(t);
  const fileOf = (der: Uint8Array): string => {
    const file = join(directory, `${shortHashOf(der)}.pem`);
    writeFileSync(file, encodePem('CERTIFICATE', der));
    return file;
  };
  const run = commandLineOf(served.appoint('ann', 'admin'));
  const report = (flags = '-o=json') =>
    run(`key compromise ${shortHashOf(stolen)} --reason=stolen --out=${directory} ${flags}`);
  return { tsa, backend, run, report, fileOf, directory };
}

test.serial(
  'the report of a stolen unit prints the remaining steps in order, with commands that work',
  async (t) => {
    const { tsa, run, report, fileOf } = await tsaWithUnit(t);
    await run('register open incident --title=Flood');
    const steps = (await report()).json()['remainingSteps'] as readonly Step[];
    t.deepEqual(
      steps.map(({ step }) => step),
      ['tellCa', 'publish', 'replaceKey', 'closeIncident'],
    );
    t.true(steps[0]?.text.includes(`revoke-${shortHashOf(stolen)}.txt`));
    for (const command of steps.slice(2).flatMap(({ commands }) => commands)) {
      const typed = command
        .replace('taactl ', '')
        .replace('CERTIFICATE', fileOf(next))
        .replace('TEXT', 'done');
      const { code, err } = await run(typed);
      t.is(code, 0, `${typed}: ${err}`);
    }
    const { stateMachine } = tsa.cluster;
    t.is(stateMachine.device(tsa.device)?.units?.certificates.length, 1);
    const entries = [...stateMachine.register().entries.values()];
    t.deepEqual(
      entries.map(({ closed }) => closed !== null),
      [false, true],
      'only the incident of the theft is closed',
    );
  },
);

test.serial('the remaining steps end the output, also if the register cannot be read', async (t) => {
  const { backend, report } = await tsaWithUnit(t);
  backend.register.entries = () => Promise.reject(new RpcError('LEDGER_DAMAGED'));
  const { code, out } = await report('-o=table');
  t.is(code, 0);
  t.notRegex(out, /not applied yet +none/);
  t.regex(out, /\nnext 1 .*\nnext 2 .*\nnext 3 .*\nnext 4 .*taactl register close NUMBER --reason TEXT\n$/s);
});

test.serial('a stolen unit is not offered for approval, although the agent announces it', async (t) => {
  const { tsa, run, report } = await tsaWithUnit(t);
  await report();
  const isOffered = async (command: string): Promise<boolean> =>
    (await run(command)).out.includes('approve-unit');
  const offers = async (): Promise<readonly boolean[]> => [
    await isOffered('client list'),
    await isOffered(`client show ${tsa.device}`),
  ];
  tsa.announce([stolen]);
  t.deepEqual(await offers(), [false, false]);
  tsa.wait(1_000_000_000n);
  tsa.announce([stolen, next]);
  t.deepEqual(await offers(), [true, true]);
});

test.serial('client show names a stolen unit after it has left the TSA', async (t) => {
  const { tsa, run, report } = await tsaWithUnit(t);
  await report();
  const [doubt] = tsa.cluster.stateMachine.doubts().doubts;
  const shown = await run(`client show ${tsa.device} -o=json`);
  t.deepEqual(shown.json()['timeStampingUnits'], []);
  const name = `CN=Stolen (SHA-256 ${shortHashOf(stolen)})`;
  t.deepEqual(shown.json()['stolenUnits'], [{ name, doubt: String(doubt?.id) }]);
  const { out } = await run(`client show ${tsa.device}`);
  t.true(out.includes(name));
  t.true(out.includes('needs a unit with a new key'));
});

test.serial('client show shows the revocation of its own units, also of a removed one', async (t) => {
  const { tsa, backend, run } = await tsaWithUnit(t);
  tsa.units([createUnit('Other', VALIDITY).certificate]);
  backend.admin.revokedUnits = () => [
    { unit: shortHashOf(next), message: 'of another TSA' },
    { unit: shortHashOf(stolen), message: 'revoked as of noon' },
  ];
  const { out } = await run(`client show ${tsa.device}`);
  t.deepEqual(
    out.match(/^REVOKED .*/gm)?.map((row) => row.replace(/ +/, ' ')),
    ['REVOKED revoked as of noon'],
  );
});

caTest('the certificates of CAs leave with their last unit, and block no next unit', async (t) => {
  const { tsa, run, fileOf, directory } = await tsaWithUnit(t);
  const root = new Holder('Root');
  const ca = new Holder('CA', root);
  const first = ca.issueUnit('First');
  const second = ca.issueUnit('Second');
  const add = (...holders: readonly Holder[]) =>
    run(
      `client add-unit ${tsa.device} ${holders.map(({ certificate }) => fileOf(certificate)).join(' ')} --no-record-tokens`,
    );
  const listed = (): number | undefined =>
    tsa.cluster.stateMachine.device(tsa.device)?.units?.certificates.length;
  t.regex((await add(first, second, ca, root)).out, /^unit +CN=Second.*\nissuer +CN=CA.*\nissuer +CN=Root/m);
  t.regex((await run(`client show ${tsa.device}`)).out, /^issuer +CN=CA/m);
  await run(`client remove-unit ${tsa.device} ${shortHashOf(first.certificate)}`);
  t.is(listed(), 4, 'the second unit still needs both CAs');
  await run(`key compromise ${shortHashOf(second.certificate)} --reason=stolen --out=${directory}`);
  t.is(listed(), 1);
  t.like(await add(ca.issueUnit('Third')), { code: 0 });
});

caTest('a CA that was left without a unit is named, with commands that work', async (t) => {
  const { tsa, run, fileOf } = await tsaWithUnit(t);
  const ca = new Holder('CA');
  tsa.units([ca.certificate]);
  t.regex((await run(`client show ${tsa.device}`)).out, /^issuer +CN=CA/m);
  const chain = `${fileOf(ca.issueUnit('Next').certificate)} ${fileOf(ca.certificate)} --no-record-tokens`;
  const refused = await run(`client add-unit ${tsa.device} ${chain}`);
  t.is(refused.code, 1);
  const advice = refused.err.replaceAll(/\s+/g, ' ');
  t.regex(advice, /UNIT_IS_ISSUER: the certificate of the CA CN=CA/);
  const commands = advice.match(/client (remove|add)-unit \S+ \w+/g) ?? [];
  t.is(commands.length, 2);
  for (const command of commands) t.like(await run(command.replace('CHAIN', chain)), { code: 0 }, command);
});
