/** Tests that an operator can register TSAs whose certificates come from an offline root CA, with the command of joining.md. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { connect, enrol, enrolledOptions, requestEnrolment } from '#sdk/index.js';
import { block, commandsOf } from '../../../sites/support/guides.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { TIMEOUT_MS } from '../../../support/cluster/until.js';
import { taactl, type Ran } from '../../../support/taactl/run.js';

const base = mkdtempSync(join(tmpdir(), 'taa-client-enrol-'));
const at = (...names: string[]): string => join(base, ...names);
let cluster: LabCluster;

/** A word that begins with @ is a path in the test's directory. */
const wordsOf = (line: string): string[] =>
  line.split(/ +/).map((word) => (word.startsWith('@') ? at(word.slice(1)) : word));
const admin = (line: string): Promise<Ran> => commandLine(cluster)(...wordsOf(line));
const labelsOf = (text: string): readonly string[] => [...new Set(text.match(/^\w+/gm))];

/** Makes the request and the certificate of a TSA. @returns the guide's command for the TSA, and the hash of its unit */
async function apply(name: string): Promise<{ readonly command: string; readonly unit: string }> {
  const { certificate } = createUnit(`Unit of ${name}`);
  const { fingerprint } = requestEnrolment({ directory: at(name), name, units: [certificate] });
  const root = `--lab --authority @cluster --cluster ${cluster.files.plan.clusterId}`;
  await taactl(
    wordsOf(`ca issue ${root} --role client --name ${name} --public-key @${name}/tsa.csr --out @issued`),
  );
  const [line = ''] = commandsOf(block('tsa/joining.md', '--certificate'));
  const command = line
    .replace('taactl ', '')
    .replaceAll(/(\S*)tsa-1/g, `@$1${name}`)
    .replace('tsa.csr', `@${name}/tsa.csr`)
    .replace('s-0001', `owner-of-${name}`)
    .replace('"$FINGERPRINT"', fingerprint);
  return { command, unit: hexOf(sha256(certificate)) };
}

async function passAudit(name: string): Promise<void> {
  enrol({ directory: at(name), file: at(`${name}.enrolment`) });
  const client = connect({ ...enrolledOptions(at(name)), store: at(name, 'store'), recordsTokens: true });
  await client.permitted(TIMEOUT_MS).finally(() => client.close());
}

test.before(async () => {
  cluster = await LabCluster.start({
    directory: at('cluster'),
    sites: ['tokyo', 'osaka'],
    policy: LAB_POLICY,
  });
});

test.after.always(async () => {
  await cluster.close();
  rmSync(base, { recursive: true, force: true });
});

test.serial(
  'one command registers a TSA with its recording unit, without a warning, and can be repeated',
  async (t) => {
    const { command } = await apply('east');
    t.regex((await admin(`${command} --dry-run`)).out, /^unit +CN=Unit of east/m);
    const enrolled = await admin(command);
    t.like(enrolled, { code: 0, err: '' });
    t.deepEqual(labelsOf(enrolled.out), labelsOf(block('tsa/joining.md', 'valid until', 'text')));
    t.regex((await admin('client show east')).out, /Unit of east.*, recording/);
    t.like((await admin(`${command} -o json`)).json(), { command: null });
    t.regex((await admin(`${command} --client-endpoints tokyo=127.0.0.1:1`)).err, /is not overwritten/);
    const renewal = command.replace(/--certificate \S+/, '--authority @cluster');
    t.regex((await admin(renewal)).err, /is not overwritten/);
  },
);

test.serial(
  'a further TSA of a subscriber who records is enrolled only with a choice about recording',
  async (t) => {
    const { command } = await apply('spare');
    const undecided = command.replace('owner-of-spare', 'owner-of-east').replace(' --record-tokens', '');
    const refused = await admin(undecided);
    t.is(refused.code, 2);
    t.regex(refused.err, /--record-tokens.*--no-record-tokens/s);
    t.notRegex((await admin('client list')).out, /spare/);
    t.false(existsSync(at('spare.enrolment')));
    t.regex((await admin(`${undecided} --no-record-tokens`)).out, /^recording +no, for ever/m);
  },
);

test.serial('files of two TSAs that were mixed up register nothing', async (t) => {
  const { command } = await apply('west');
  const before = readFileSync(at('east.enrolment'), 'utf8');
  for (const [line, cause] of [
    [command.replace('@west/', '@east/'), /certifies another key/],
    [command.replace('issued/west', 'issued/east'), /certifies another key/],
    [command.replace('@west/tsa.csr', '@issued/west.crt'), /name the TSA's request/],
    [command.replace('west.enrolment', 'east.enrolment'), /is not overwritten/],
    [command.replace('west.enrolment', 'issued'), /is not overwritten/],
    [`${command} --authority @cluster`, /give --certificate or --authority/],
    [
      'client add-unit east @west/tsa.csr',
      /in the name "west".*not an active key of the subscriber owner-of-east/,
    ],
  ] as const)
    t.regex((await admin(line)).err, cause);
  t.notRegex((await admin('client list')).out, /west/);
  t.false(existsSync(at('west.enrolment')));
  t.is(readFileSync(at('east.enrolment'), 'utf8'), before);
  t.is((await admin(command)).code, 0);
  t.regex((await admin('client add-unit east @west/tsa.csr')).err, /not an active key/);
});

test.serial(
  'a repeated enrolment neither claims that a unit records, nor brings a removed unit back',
  async (t) => {
    const { command, unit } = await apply('north');
    const notRecording = command.replace(' --record-tokens', '');
    t.regex(
      (await admin(notRecording)).out,
      /north \(subscriber owner-of-north\)$[^]*^recording +no, for ever/m,
    );
    t.regex((await admin(command)).err, /without recording/);
    await passAudit('north');
    t.regex((await admin(`client remove-unit north ${unit}`)).out, /^removed unit +CN=Unit of north/m);
    t.is((await admin(notRecording)).code, 0);
    t.regex((await admin('client add-unit north @north/tsa.csr')).out, /^unit +CN=Unit of north/m);
  },
);

test.serial(
  'with approvals, each order is proposed once, even if the TSA starts between the two',
  async (t) => {
    const holder = cluster.files.enrol('admin', 'second');
    await admin(`person register ${holder.files.certificate}`);
    writeFileSync(at('policy.yaml'), 'approvals: { permits: 2, routine: 2 }');
    t.is((await admin('policy change @policy.yaml --based-on 1')).code, 0);
    const propose = async (command: string): Promise<string> => {
      const ran = await admin(`${command} -o json`);
      t.is(ran.code, 7, ran.err);
      return String(ran.json()['waiting']);
    };
    const approve = async (leaf: string): Promise<void> => {
      const second = commandLine(cluster, { holder });
      const [, hash = ''] = /--sha256 (\w+)/.exec((await second('approval', 'show', leaf)).out) ?? [];
      t.is((await second('approval', 'approve', leaf, '--sha256', hash)).code, 0);
    };
    const { command } = await apply('south');
    const registration = await propose(command);
    t.is(await propose(command), registration);
    const withRoot = (await apply('other')).command.replace(/--certificate \S+/, '--authority @cluster');
    const other = await propose(withRoot);
    t.not(other, registration);
    t.is(await propose(withRoot), other);

    await approve(registration);
    await passAudit('south');
    t.regex((await admin(`${command} --dry-run`)).out, /registerUnits/);
    const units = await propose(command);
    t.is(await propose(command), units);
    await approve(units);
    t.like(await admin(command), { code: 0, err: '' });
    t.regex((await admin('client show south')).out, /Unit of south.*, recording/);
  },
);
