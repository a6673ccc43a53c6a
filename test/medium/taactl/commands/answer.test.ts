/** Tests that the terminal, the console and verify.html show an answer in the same words and colours, and that `cert get` writes the answer's evidence. */

import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { renderFields, widthOf } from '../../../../cmd/shared/output/table.js';
import { runTaactl } from '../../../../cmd/taactl/program.js';
import { momentFilesFromLog } from '#operations/auditor/evidence/bracket.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { bytesOf } from '#base/bytes.js';
import { safeText } from '#base/safe-text.js';
import { textOf } from '#console/view/html.js';
import * as api from '#console/view/tsas/evidence-api.js';
import { answerView } from '#console/view/tsas/evidence.js';
import { encodePem } from '#platform/pki/pem.js';
import { generateKey } from '#platform/pki/signer.js';
import { answerForToken, answerNamed, unnamed } from '../../../support/verifier/pages/named-taas.js';
import { presentAnswer } from '#verifier/pages/outcome-messages.js';
import { taiNs } from '#base/time/types.js';
import { decodeBracket } from '#evidence/moment/bracket.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { S } from '../../../support/state-machine/cluster.js';
import { consoleOf, nodeOf } from '../../../support/console/world.js';
import { directoryFor } from '../../../support/directory-for.js';
import { cluster as pki } from '../../../support/rpc/fake-node.js';
import { TwoSubscribers } from '../../../support/rpc/two-subscribers.js';
import {
  audited,
  bracketOf,
  made,
  thefts,
  token,
  unitKey,
} from '../../../support/evidence/stories/answer-stories.js';
import { AuditedDevice, DAY } from '../../../support/evidence/audited-device.js';
import { makeToken, unitCertificate } from '../../../support/evidence/token-maker.js';
import { release, Scene, stop } from '../../../support/evidence/stories/token-stories.js';
import { isOneSentence } from '../../../support/taactl/run.js';
import { FIRST_DAY, onDate, taactlOnFirstDay as taactl } from '../../../support/today.js';
import { withDoubt } from '../../../support/evidence/with-doubt.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';

const AT = '2026-12-23T00:06:26Z';

function folderOf(t: ExecutionContext) {
  const directory = directoryFor(t, 'taa-answer-');
  return (name: string, contents?: Uint8Array | string): string => {
    if (contents !== undefined) writeFileSync(join(directory, name), contents, { mode: 0o600 });
    return join(directory, name);
  };
}

async function onTerminal(args: readonly string[], environment = {}, columns = 0): Promise<string> {
  let out = '';
  const stdout = { isTTY: true, columns, write: (text: string) => (out += text) };
  await onDate(FIRST_DAY, () =>
    runTaactl(
      { arguments: args, version: '0.0.0-test' },
      {
        stdout,
        stderr: stdout,
        environment: { HOME: '/nonexistent', ...environment },
        interrupted: () => AbortSignal.abort(),
      },
    ),
  );
  return out;
}

/** Audit 1 is passed 20 s before the token, and a stop stands from 10 s before it until 40 s after it. */
function stoppedAroundToken(): AuditedDevice {
  const tsa = new AuditedDevice();
  tsa.units([unitCertificate(unitKey)]);
  tsa.wait(made.earliest - tsa.cluster.now - 20n * S);
  tsa.audit();
  tsa.wait(10n * S);
  stop(tsa);
  tsa.wait(50n * S);
  release(tsa);
  for (const pause of [S, 2n * DAY - S]) {
    tsa.wait(pause);
    tsa.audit();
  }
  tsa.wait(60n * S);
  return tsa;
}

const filesOf = async (tsa: AuditedDevice) => ({
  genesis: tsa.genesisFile,
  bracket: await bracketOf(tsa),
  doubts: await tsa.doubtsFile(),
});

test('each answer has its exit code, and the same first line and colour in the terminal and in verify.html', async (t) => {
  const tsa = audited(new AuditedDevice());
  const clean = await filesOf(tsa);
  thefts.unitKey(tsa);
  const stolen = { ...clean, doubts: await tsa.doubtsFile() };
  const stopped = await filesOf(stoppedAroundToken());
  const stranger = generateKey('ecdsa-p256');
  const forged = token.with(token.length - 1, (token.at(-1) ?? 0) ^ 1);
  const file = folderOf(t);
  for (const [answer, word, tone, colour, codes, given, { genesis, bracket, doubts }] of [
    ['yes', 'Yes, by audits: the clock was vouched for', 'good', 32, [0, 0], token, clean],
    [
      'provisional',
      'Provisional: .* No list of doubts is given',
      'doubt',
      33,
      [6, 6],
      token,
      { ...clean, doubts: null },
    ],
    ['inDoubt', 'In doubt: the key .* reported stolen', 'bad', 31, [6, 6], token, stolen],
    ['no', 'No: .*stop', 'bad', 31, [6, 6], token, stopped],
    [
      'notShown',
      'Not shown: .*not judged: this algorithm',
      'doubt',
      33,
      [6, 6],
      makeToken(stranger, { hash: 'sha1' }),
      clean,
    ],
    ['notShown', 'Not shown: .*PDF', 'doubt', 33, [6, 6], bytesOf('%PDF-1.7\n'), clean],
    ['altered', 'Altered: the signature of the token is wrong', 'bad', 31, [4, 4], forged, clean],
  ] as const) {
    const args = [
      ...['cert', 'verify', file('case.bracket', bracket), '--token', file('token', given)],
      ...['--genesis', file('genesis', genesis)],
      ...(doubts === null ? [] : ['--doubts', file('today', doubts)]),
    ];
    const ran = await taactl(args);
    const final = await taactl([...args, '--final', '-o', 'json']);
    const [line = ''] = ran.out.split('\n');
    t.deepEqual([ran.code, final.code], [...codes], line);
    t.regex(line, new RegExp(`^${word}`));
    const covered = answer === 'yes' || answer === 'provisional';
    t.like(final.json(), { answer, covered, summary: line });
    if (final.json()['verified'] === true) {
      t.regex(line, /\. TSA .* \(d-[0-9a-f]{16}\), as known on 2026-12-25 00:08:06 UTC\.$/);
      t.like(final.json(), { moment: { covered } });
    }
    t.true((await onTerminal(args)).startsWith(`\x1b[1;${colour}m${line}\x1b[0m\n`));
    t.true((await onTerminal(args, { NO_COLOR: '1' })).startsWith(`${line}\n`));
    const files = [genesis, bracket, given, ...(doubts === null ? [] : [doubts])].map(unnamed);
    // On the page, a PDF is a document to check.
    if (files.some(({ kind }) => kind === 'document')) continue;
    const page = presentAnswer(answerNamed({ files, at: '' }), taiNs(0n));
    t.is(page.tone, tone === 'good' ? 'doubt' : tone, 'a token without its document is never green');
    t.true(safeText(answerForToken(page).en).startsWith(line), page.title.en);
    t.regex(
      answerForToken(page).ja,
      /^(はい（監査による）|暫定|疑義あり|いいえ|確認できません|改変あり)：[^]*。$/,
    );
  }
});

test('a receipt is judged with the doubts file beside it, and cert show lists brackets and doubts files', async (t) => {
  const tsa = audited(new AuditedDevice());
  const file = folderOf(t);
  const receipt = file('audit.receipt', await receiptFromLog(tsa.log(), tsa.device, 1));
  const verify = (...args: readonly string[]) =>
    taactl(['cert', 'verify', ...args, '--genesis', file('genesis', tsa.genesisFile)]);
  t.regex(
    (await verify(receipt)).out,
    /^Provisional: the certificate is genuine, and audit 1 was passed\. .* No list of doubts is given/,
  );
  t.is((await verify(receipt, '--final')).code, 6);
  t.regex(
    (await verify(file('clean', await tsa.doubtsFile()), receipt, '--final')).out,
    /^Yes: the certificate/,
  );
  thefts.deviceKey(tsa);
  const doubts = await tsa.doubtsFile();
  const beside = file('audit.doubts', doubts);
  const judged = await verify(receipt, '-o', 'json');
  t.is(judged.code, 6);
  t.like(judged.json(), {
    verified: true,
    answer: 'inDoubt',
    statement: { sequence: 1 },
    findings: { doubts: [{ cause: 'deviceKey', since: '2026-12-23T00:05:26.000000000Z' }] },
  });
  const bracket = file('case.bracket', withDoubt(await bracketOf(tsa), doubts, { token }, tsa.trust));
  const shown = await taactl(['cert', 'show', bracket]);
  t.regex(
    shown.out,
    /^bracket .*\naudit +1 of [^]*\naudit +2 of [^]*\nrecord .*audit 3 [^]*\ntime-stamping unit +CN=/,
  );
  for (const ran of [shown, await taactl(['cert', 'show', beside]), await verify(beside)])
    t.regex(ran.out, /^doubt +Record \d+: the key of the device was reported stolen/m, ran.err);
  for (const ran of [
    await verify(beside, '--at', AT),
    await verify(receipt, '--doubts', file('cut', doubts.subarray(0, 200))),
    await taactl(['cert', 'show', bracket, '--later']),
    await taactl(['cert', 'show', file('cut')]),
  ])
    t.true(ran.code === 2 && isOneSentence(ran.err), ran.err);
});

/** A node with the log of this world, and taactl as an auditor who asks it. */
async function served(t: ExecutionContext, world: TwoSubscribers, doubts: Uint8Array) {
  const started = await nodeOf(t, world);
  started.node.backend.doubts.file = () => Promise.resolve(doubts);
  const { admin } = started.node.backend;
  const status = { ...admin.status(), laboratory: true };
  admin.status = () => status;
  const file = folderOf(t);
  const { chain, key, trustAnchors: ca } = pki.material('auditor', 'auditor');
  const pems = (all: readonly Uint8Array[]): string =>
    all.map((der) => encodePem('CERTIFICATE', der)).join('');
  const context = [
    ...['--endpoints', `n1=127.0.0.1:${started.servers.ports.administration}`],
    ...[
      '--ca',
      file('ca.crt', pems(ca)),
      '--cert',
      file('own.crt', pems(chain)),
      '--key',
      file('own.key', key),
    ],
  ];
  const cert = (...args: readonly string[]) => taactl(['cert', ...args, ...context]);
  const offline = (...args: readonly string[]) =>
    taactl(['cert', 'verify', ...args, '--genesis', file('genesis', world.genesisFile)]);
  return { file, cert, offline, console: await consoleOf(t, world, started, 'auditor'), started };
}

test('cert get, cert show --later and the console all know of a stolen key', async (t) => {
  const world = audited(new TwoSubscribers());
  thefts.deviceKey(world);
  world.wait(S);
  const doubts = await world.doubtsFile();
  const { file, cert, offline, console, started } = await served(t, world, doubts);
  const got = await cert('get', 'tsa1', '--at', AT, '--out', file('case'));
  const [line = ''] = got.out.split('\n');
  t.is(got.code, 6, got.err);
  t.regex(line, /^In doubt: .* as of 2026-12-23 00:05:26 UTC\. TSA tsa1 \(d-/);
  t.deepEqual(new Uint8Array(readFileSync(file('case.doubts'))), doubts);
  rmSync(file('case.doubts'));
  t.regex((await offline(file('case.bracket'), '--at', AT)).out, /^In doubt: /);

  t.is((await cert('get', 'tsa1', '--doubts-only', '--out', file('audit'))).code, 0);
  file('audit.receipt', await receiptFromLog(world.log(), world.device, 1));
  t.is(
    (await cert('get', 'tsa1', '--doubts-only', '--out', file('audit'))).code,
    0,
    'it replaces a doubts file',
  );
  file('letter.doubts', 'my doubts about this TSA');
  t.is((await cert('get', 'tsa1', '--doubts-only', '--out', file('letter'))).code, 2, 'and nothing else');
  const later = await cert('show', file('audit.receipt'), '--later');
  t.deepEqual([later.code, later.out.split('\n')[0]], [6, line]);

  const moment = { device: world.device, at: AT };
  for (const { ask } of [console, await consoleOf(t, world, started, 'subscriber')]) {
    const shown = await ask(api.evidence, moment);
    t.like(shown, { answer: 'inDoubt', tone: 'bad' });
    const page = textOf(answerView(shown, null, '', 'en'));
    t.true(page.includes(line.replace('. TSA ', '.TSA ')), page);
    const bracket = await ask(api.evidenceFile, moment);
    const list = await ask(api.doubtsFile, moment);
    t.deepEqual(decodeBracket(Buffer.from(bracket.base64, 'base64')).doubts, doubts);
    t.is(list.name, bracket.name.replace('.bracket', '.doubts'));
  }
});

test('cert get finds the device from the signer of a token, also after its unit was removed', async (t) => {
  const world = audited(new TwoSubscribers());
  t.true(world.cluster.stateMachine.devices().length > 1);
  world.units([unitCertificate(generateKey('ecdsa-p256'))]);
  const { file, cert } = await served(t, world, await world.doubtsFile());
  const got = await cert('get', '--token', file('contract.tsr', token));
  t.regex(got.out, /^Yes, by audits: .* TSA tsa1 /, got.err);
  t.true(existsSync(file('contract.bracket')) && existsSync(file('contract.doubts')));
  const stranger = await cert('get', '--token', file('other.tsr', makeToken(generateKey('ecdsa-p256'))));
  t.regex(stranger.err, /no device was found whose time-stamping unit signed this token/);
  t.is((await cert('get', '--at', AT, '--out', file('case'))).code, 2, 'a time names no device');
  t.is((await cert('get', 'tsa1', '--at', AT)).code, 2, 'nor a file');
});

test('cert get writes the files of a group and names their free text; cert verify and verify.html need them all', async (t) => {
  const world = new TwoSubscribers();
  const scene = new Scene(world);
  const partner = scene.partner();
  scene.at(-40, partner).audit();
  stop(partner, 'unpaid invoice');
  partner.acknowledgeStop();
  // The partner's records then lie more than a page apart, so that the index is used.
  scene
    .pass(-30, 30)
    .tsa.cluster.propose('n1', { kind: 'labAppend', items: Array.from({ length: 300 }, () => token) });
  scene.idle(3);
  const own = await world.doubtsFile();
  const other = await partner.doubtsFile();
  const { file, cert, offline, started } = await served(t, world, own);
  started.node.backend.doubts.file = (device) => Promise.resolve(device === world.device ? own : other);
  const asked = ['--token', file('contract.tsr', token), '--final'];
  const got = await cert('get', ...asked);
  t.regex(
    got.out,
    /^Yes, by audits: .* TSA tsa1 [^]*Its interlock was closed[^]*^free text .*"unpaid invoice"$/m,
    got.err,
  );
  t.like((await cert('get', 'standby', ...asked, '--out', file('named'), '-o', 'json')).json(), {
    answer: 'yes',
    groupFiles: [{ bracket: file(`named.${world.device}.bracket`) }],
    freeText: [{ text: 'unpaid invoice' }],
  });
  const second = file(`contract.${partner.device}.bracket`);
  for (const bracket of [file('contract.bracket'), second]) t.is((await offline(bracket, ...asked)).code, 0);
  t.like((await offline(second, '--at', AT, '-o', 'json')).json(), { answer: 'no', group: [] });
  t.regex(
    (await taactl(['cert', 'show', second.replace(/bracket$/, 'supplement')])).out,
    /acknowledgement of the stop[^]*without a lease, in a group/,
  );
  const onPage = (): string => {
    const names = readdirSync(file('.')).filter((name) => /^(contract|genesis)/.test(name));
    const files = names.map((name) => unnamed(readFileSync(file(name))));
    return answerForToken(presentAnswer(answerNamed({ files, at: '' }), taiNs(0n))).en;
  };
  t.regex(onPage(), /^Yes, by audits: /);
  for (const ending of ['bracket', 'supplement']) rmSync(file(`contract.${partner.device}.${ending}`));
  t.regex(onPage(), /^Not shown: .* is not given/);
  t.regex((await offline(file('contract.bracket'), ...asked)).out, /^Not shown: .* is not given/);
  file('contract.supplement', 'truncated');
  t.regex((await offline(file('contract.bracket'), ...asked)).err, /is not a supplement/);

  const { connection } = await world.serve(t);
  const bySubscriber = await momentFilesFromLog(openLog(connection, partner.device), partner.device, made);
  t.deepEqual(bySubscriber, await momentFilesFromLog(world.log(), partner.device, made));
});

test('cert get keeps a doubts file that knows more, survives a failed call for one, and calls a changed token altered', async (t) => {
  const world = audited(new TwoSubscribers());
  const older = await world.doubtsFile();
  thefts.unitKey(world);
  const newer = await world.doubtsFile();
  const { file, cert, offline, started } = await served(t, world, older);
  file('case.doubts', newer);
  const got = await cert('get', 'tsa1', '--at', AT, '--out', file('case'));
  t.regex(got.out, /^In doubt: [^]*case\.new\.doubts; .*case\.doubts is kept/, got.err);
  t.deepEqual(new Uint8Array(readFileSync(file('case.doubts'))), newer);
  const [first, next] = decodeBracket(readFileSync(file('case.bracket'))).receipts;
  t.regex(
    (await offline(file('first.receipt', first), file('case.receipt', next), '--at', AT)).out,
    /^In doubt: /,
  );
  const changed = Buffer.from(token);
  changed.write('7', changed.indexOf('20261223000626Z') + 13);
  const altered = await cert('get', 'tsa1', '--token', file('token', changed), '--out', file('altered'));
  t.deepEqual([altered.code, altered.out.slice(0, 8)], [4, 'Altered:']);

  const clean = audited(new TwoSubscribers());
  clean.stand(started.node);
  started.node.backend.admin.genesis = () => clean.genesisFile;
  const status = { ...started.node.backend.admin.status(), laboratory: true };
  started.node.backend.admin.status = () => status;
  started.node.backend.doubts.file = () => Promise.reject(new RpcError('INTERNAL'));
  const without = await cert('get', 'tsa1', '--at', AT, '--out', file('alone'));
  t.is(without.code, 0, without.err);
  t.regex(without.out, /^Provisional: [^]*not written\. The node gave no doubts file/);
  t.true(existsSync(file('alone.bracket')));
});

test('a cluster below version 7 has no doubts file: cert get says so, and still tells what its log knows', async (t) => {
  for (const [isStolen, code, start] of [
    [false, 0, /^Provisional: /],
    [true, 6, /^In doubt: /],
  ] as const) {
    const world = audited(new TwoSubscribers(6));
    if (isStolen) thefts.nodeKey(world);
    const { file, cert, offline, console } = await served(t, world, new Uint8Array(0));
    const got = await cert('get', 'tsa1', '--at', AT, '--out', file('case'));
    t.is(got.code, code, got.err);
    t.regex(got.out, start);
    t.regex(got.out, /^doubts file +not written\. .*state machine version 7/m);
    t.is(got.out.includes('The files do not show it'), isStolen);
    t.false(existsSync(file('case.doubts')));
    t.regex((await offline(file('case.bracket'), '--at', AT)).out, /^Provisional: /);
    t.regex((await console.ask(api.evidence, { device: world.device, at: AT })).title.en, start);
    t.is((await cert('get', 'tsa1', '--doubts-only', '--out', file('case'))).code, 1);
  }
});

test('on a terminal the answer is wrapped and set apart from the details, and a pipe gets whole lines', async (t) => {
  const file = folderOf(t);
  const tsa = audited(new AuditedDevice());
  const bracket = file('case.bracket', await bracketOf(tsa));
  const args = ['cert', 'verify', bracket, '--at', AT, '--genesis', file('genesis', tsa.genesisFile)];
  const shown = await onTerminal(args, { NO_COLOR: '1' }, 80);
  const piped = (await taactl(args)).out;
  const tooWide = (text: string) => text.split('\n').filter((line) => widthOf(line) > 80);
  t.deepEqual(tooWide(shown), []);
  t.notDeepEqual(tooWide(piped), []);
  t.regex(shown, /\n\nDetails -{72}\n/);
  t.deepEqual(shown.replace(/Details -+/, '').split(/\s+/), piped.split(/\s+/));
  t.is(await onTerminal([...args, '-o', 'wide'], { NO_COLOR: '1' }, 80), piped);
});

test('Japanese wraps by its width without a full stop at the start of a line, and a hash stays whole', (t) => {
  const hash = 'ab'.repeat(32);
  const fields = [
    ['why', '時計が故障したため。発行を停止した'],
    ['key', `is ${hash}`],
  ] as const;
  t.is(renderFields(fields, 25), `why  時計が故障したため。\n     発行を停止した\nkey  is\n     ${hash}\n`);
  t.is(renderFields([['why', '時計が故障したために。停止']], 25), 'why  時計が故障したため\n     に。停止\n');
});
