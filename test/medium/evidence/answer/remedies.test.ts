/**
 * Tests that the commands which an answer about a token or a document recommends do work. Each sentence with a command has a test case here,
 * which provokes the sentence, runs the printed command, and checks the promised result.
 */

import { X509Certificate } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { DAY, MINUTE, NS_PER_S, taiNs } from '#base/time/types.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { formatUtc } from '#base/time/utc-label.js';
import { integer, sequence } from '#base/der.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { encodePem } from '#platform/pki/pem.js';
import { headlines } from '#verifier/pages/check-messages.js';
import { describeProgram } from '../../../../cmd/taactl/description.js';
import { anchor, first } from '../../../support/evidence/anchoring.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { audited, thefts, unitKey } from '../../../support/evidence/stories/answer-stories.js';
import { makeToken, unitCertificate } from '../../../support/evidence/token-maker.js';
import { opensslTest } from '../../../support/openssl.js';
import { TokenAuditedDevice } from '../../../support/state-machine/token-device.js';
import { textsOfSource } from '../../../support/taactl/named-commands.js';
import { commandsIn, RemedyDesk } from '../../../support/taactl/remedy-desk.js';
import { contractWith } from '../../../support/verifier/documents/attachments.js';
import { replaced } from '../../../support/verifier/documents/documents.js';
import { appendRevision, emptyStamp, fillStamp } from '../../../support/verifier/documents/pdf-updates.js';

interface Remedy {
  /** Matches the sentence, both in the source and as it is printed. */
  readonly says: RegExp;
  /** The command line that prints the sentence, or else the text of a page. */
  readonly after: string | { readonly shown: string };
  /** Completes the commands that follow the start of the sentence. By default, the first command is typed as it stands. */
  readonly typed?: (commands: readonly string[]) => readonly string[];
  /** The reader passes the command on to the TAA's staff. */
  readonly isForStaff?: true;
  /** Shows the result of the remedy. By default, the last typed command does that. */
  readonly shownBy?: string;
  readonly reaches: RegExp;
}

interface Story {
  readonly version?: number;
  readonly needsOpenssl?: true;
  /** Leaves the files of the reader in the folder, and the desk connected. */
  readonly stage: (desk: RemedyDesk) => Promise<void>;
  readonly remedies: readonly Remedy[];
}

const YES = /^Yes\b/;
const YES_WITH_AUDITS = /Yes, by audits[^]*audit 2 was passed before/;
const VERIFY_TOKEN = 'taactl cert verify NAME.bracket --token FILE';
const tokenGetsYes = { shownBy: VERIFY_TOKEN, reaches: YES };
const momentGetsYes = { shownBy: 'taactl cert verify NAME.bracket --at TIME', reaches: YES };

/** For a sentence that names a command, and says in words what to give it. */
const giving =
  (operands: string) =>
  ([command]: readonly string[]) => [`${command} ${operands}`];

/** Stamps a.txt between two audits. */
function stamp({ log, folder, values }: RemedyDesk): Uint8Array {
  log.wait(MINUTE / 4n);
  values['TIME'] = formatUtc(taiNs(log.cluster.now), builtinLeapTable);
  const token = log.stamp(folder, 'a');
  log.wait(MINUTE / 4n);
  return token;
}

async function writeReceipt(desk: RemedyDesk, audit: number, name: string): Promise<void> {
  desk.write(`${name}.receipt`, await receiptFromLog(desk.log.log(), desk.log.device, audit));
}

/** Lets the answers about all earlier tokens become final. */
function settle(log: LongLog, audits = (): void => log.audits(2)): void {
  audits();
  log.wait(3n * DAY);
  audits();
}

const auditsOfBoth = (log: LongLog, second: AuditedDevice) => (): void => {
  for (let n = 0; n < 2; n++) {
    log.audits(1);
    second.audit();
  }
};

/** Two TSAs share the unit that signs the token. */
async function shareUnit(desk: RemedyDesk): Promise<void> {
  const { log } = desk;
  const second = new AuditedDevice(undefined, undefined, log.keyed, 'second');
  const audits = auditsOfBoth(log, second);
  for (const device of [log, second]) device.units([log.unit.certificate]);
  audits();
  stamp(desk);
  settle(log, audits);
  await desk.connect();
}

const withDoubtsFile = (files: string) => ({
  shownBy: `taactl cert verify ${files} --doubts NAME.doubts --token FILE`,
  reaches: YES,
});

const stories: Readonly<Record<string, Story>> = {
  'a recorded token whose evidence is early or incomplete': {
    async stage(desk) {
      const { log } = desk;
      log.registerUnit(true);
      log.audits(2);
      desk.write('older.doubts', await log.doubtsFile());
      log.recordTokens([stamp(desk)]);
      log.wait(5n * NS_PER_S);
      await desk.connect();
      await desk.type('taactl cert get --token FILE --out ./first');
      log.audits(2);
      await desk.connect();
      await desk.type('taactl cert get --token FILE --out ./early');
      await anchor(log, DAY);
      settle(log);
      await desk.connect();
      await desk.type('taactl cert get --token FILE --out ./final');
      for (const audit of [2, 4]) await writeReceipt(desk, audit, `audit-${audit}`);
      for (const name of ['undoubted', 'unlisted', 'damaged']) desk.copy('final.bracket', `${name}.bracket`);
      desk.copy('final.tokens', 'undoubted.tokens');
      desk.copy('final.doubts', 'unlisted.doubts');
      desk.write('damaged.supplement', 'damaged');
      desk.write('roots.pem', new X509Certificate(first.root).toString());
      desk.values['ROOTS'] = './roots.pem';
    },
    remedies: [
      {
        says: /The next audit would show/,
        after: 'taactl cert verify ./first.bracket --token FILE',
        ...tokenGetsYes,
      },
      {
        says: /The next audit would show/,
        after: 'taactl cert verify ./first.bracket --at TIME',
        ...momentGetsYes,
      },
      {
        says: /The answer becomes final with/,
        after: 'taactl cert verify ./early.bracket --token FILE',
        ...tokenGetsYes,
      },
      {
        says: /The answer becomes final with/,
        after: 'taactl cert verify ./early.bracket --at TIME',
        ...momentGetsYes,
      },
      {
        says: /A bracket for this moment has all/,
        after: 'taactl cert verify ./audit-4.receipt --token FILE',
        ...tokenGetsYes,
      },
      {
        says: /A bracket for this moment has all/,
        after: 'taactl cert verify ./audit-4.receipt --at TIME',
        ...momentGetsYes,
      },
      {
        says: /A bracket and its supplement do/,
        after: 'taactl cert verify ./audit-2.receipt --token FILE',
        ...tokenGetsYes,
      },
      {
        says: /A proof file holds it, and so does NAME.tokens/,
        after: 'taactl cert verify ./unlisted.bracket --token FILE',
        shownBy: 'taactl cert verify ./unlisted.bracket NAME.tokens --token FILE',
        reaches: YES,
      },
      {
        says: /A doubts file would show/,
        after: 'taactl cert verify ./undoubted.bracket --token FILE',
        ...withDoubtsFile('./undoubted.bracket'),
      },
      {
        says: /is from less than two days after the moment/,
        after: 'taactl cert verify ./final.bracket --doubts ./early.doubts --token FILE',
        ...withDoubtsFile('./final.bracket'),
      },
      {
        says: /is older than the moment, or than a compromise/,
        after: 'taactl cert verify ./final.bracket --doubts ./older.doubts --token FILE',
        ...withDoubtsFile('./final.bracket'),
      },
      {
        says: /is not a doubts file/,
        after: 'taactl cert verify ./final.bracket --doubts ./a.txt --token FILE',
        ...withDoubtsFile('./final.bracket'),
      },
      {
        says: /No anchors file is given/,
        after: 'taactl cert verify ./final.bracket --token FILE --tsa-roots ROOTS',
        shownBy: `${VERIFY_TOKEN} --tsa-roots ROOTS`,
        reaches: /^Yes\b[^]*The log held audits/,
      },
      {
        says: /is not an anchors file/,
        after: 'taactl cert verify ./final.bracket --token FILE --anchors ./a.txt',
        typed: giving('--token FILE --out NAME --tsa-roots ROOTS'),
        shownBy: `${VERIFY_TOKEN} --tsa-roots ROOTS`,
        reaches: /^Yes\b[^]*The log held audits/,
      },
      {
        says: /of a newer version; fetch the evidence again with/,
        after: 'taactl cert verify ./damaged.bracket --token FILE',
        typed: giving('--token FILE --out NAME'),
        ...tokenGetsYes,
      },
    ],
  },

  'a file that was given to the wrong command': {
    async stage(desk) {
      const { log } = desk;
      const withStamp = (pdf: Uint8Array) => fillStamp(appendRevision(pdf, { 1_500: emptyStamp }), log.ask);
      log.registerUnit();
      log.audits(2);
      await writeReceipt(desk, 1, 'audit');
      desk.write('audit.doubts', await log.doubtsFile());
      const read = (name: string) => readFileSync(join(desk.folder, name));
      const sheet = contractWith({
        'cert-6.receipt': read('audit.receipt'),
        'cert-6.doubts': read('audit.doubts'),
      });
      stamp(desk);
      log.stamp(desk.folder, 'b');
      new LongLog().stamp(desk.folder, 'foreign', log.cluster.now);
      desk.write('sheet.pdf', sheet);
      desk.write('stamped.pdf', await withStamp(contractWith({})));
      desk.write('stamped-sheet.pdf', await withStamp(sheet));
      desk.write('altered.pdf', replaced(await withStamp(sheet), '10000 yen', '90000 yen'));
      settle(log);
      await desk.connect();
      await desk.type('taactl check ./a.txt --save-proof');
      await desk.type('taactl cert get --token FILE --out ./final');
    },
    remedies: [
      {
        says: /the file is a PDF document, not a time-stamp token/,
        after: 'taactl cert get --token ./stamped.pdf',
        typed: giving('./stamped.pdf'),
        reaches: /Yes, by audits/,
      },
      {
        says: /a scan or a reprint loses the attachments/,
        after: 'taactl cert verify ./stamped.pdf',
        typed: giving('./stamped.pdf'),
        reaches: /Yes, by audits/,
      },
      {
        says: /Not judged here\. Run/,
        after: 'taactl cert verify ./stamped-sheet.pdf',
        typed: giving('./stamped-sheet.pdf'),
        reaches: /Yes, by audits/,
      },
      {
        says: /run taactl check on the PDF/,
        after: 'taactl cert verify ./altered.pdf',
        typed: giving('./altered.pdf'),
        reaches: /Altered/,
      },
      {
        says: /attachments are named like those of a printed/,
        after: 'taactl check ./sheet.pdf',
        typed: giving('./sheet.pdf'),
        reaches: /^Yes: the attached certificate/,
      },
      {
        says: /is a PDF; for a printed certificate/,
        after: 'taactl cert show ./sheet.pdf',
        typed: giving('./sheet.pdf'),
        reaches: /^Yes: the attached certificate/,
      },
      {
        says: /proves one measurement; for a token/,
        after: 'taactl cert verify ./sheet.pdf --token FILE',
        ...tokenGetsYes,
      },
      {
        says: /proves one measurement; for a moment/,
        after: 'taactl cert verify ./sheet.pdf --at TIME',
        ...momentGetsYes,
      },
      {
        says: /a proof file answers for tokens/,
        after: 'taactl cert verify ./a.txt.proof',
        reaches: YES_WITH_AUDITS,
      },
      {
        says: /the proof file is for another token/,
        after: 'taactl cert verify ./a.txt.proof --token ./foreign.tsr',
        typed: ([command = '']) => [command.replace('DOCUMENT', './foreign.txt')],
        reaches: /No evidence/,
      },
      {
        says: /Ask the TSA or its TAA for a new proof file/,
        after: 'taactl check ./b.txt --details --genesis ./genesis',
        typed: giving('./b.txt'),
        shownBy: 'taactl check ./b.txt --details --genesis ./genesis',
        reaches: YES_WITH_AUDITS,
      },
      {
        says: /no: taactl cert verify does that/,
        after: 'taactl cert show ./audit.receipt',
        typed: giving('./audit.receipt'),
        reaches: YES,
      },
      {
        says: /--final is for the answer about a moment/,
        after: 'taactl cert get DEVICE 1 --out NAME --final',
        typed: giving('./audit.receipt --final'),
        reaches: YES,
      },
      {
        says: /--genesis-hash is for the answer about a moment/,
        after: `taactl cert get DEVICE 1 --out NAME --genesis-hash ${'0'.repeat(64)}`,
        typed: giving('./audit.receipt'),
        reaches: YES,
      },
      {
        says: /--pdf prints one certificate/,
        after: 'taactl cert verify ./final.bracket --token FILE --pdf NAME.pdf',
        typed: ([command = '']) => [
          `${command.replace('SEQUENCE', '1')} --out NAME`,
          'taactl cert verify NAME.receipt --pdf NAME.pdf',
        ],
        shownBy: 'taactl cert verify NAME.pdf',
        reaches: /^Yes: the attached certificate/,
      },
      {
        says: /if you know the device, name it/,
        after: 'taactl cert get --token ./foreign.tsr',
        typed: ([command = '']) => [command.replace('FILE', './foreign.tsr')],
        reaches: /^Not shown: no registered time-stamping unit of this device signed/,
      },
      {
        says: /That says nothing about your files/,
        after: { shown: headlines.failed.lead.en },
        typed: ([check, verify]) => [`${check} ./a.txt`, `${verify} ./audit.receipt`],
        reaches: YES,
      },
    ],
  },

  'a token whose units changed before the next audit': {
    async stage(desk) {
      const { log } = desk;
      log.registerUnit();
      log.audits(2);
      log.units([log.unit.certificate, createUnit('Next TSA').certificate]);
      stamp(desk);
      log.units([log.unit.certificate]);
      settle(log);
      await desk.connect();
      await desk.type('taactl cert get --token FILE --out ./final');
      for (const ending of ['bracket', 'doubts']) desk.copy(`final.${ending}`, `bare.${ending}`);
    },
    remedies: [
      {
        says: /Add the file NAME.supplement/,
        after: 'taactl cert verify ./bare.bracket --token FILE',
        typed: giving('--token FILE --out NAME'),
        shownBy: 'taactl cert verify ./bare.bracket NAME.supplement --token FILE',
        reaches: YES,
      },
    ],
  },

  'a token of a unit that two TSAs share': {
    async stage(desk) {
      await shareUnit(desk);
      await desk.type('taactl cert get --token FILE');
      for (const ending of ['bracket', 'doubts']) desk.copy(`a.${ending}`, `alone.${ending}`);
    },
    remedies: [
      {
        says: /Its evidence is not given/,
        after: 'taactl cert verify ./alone.bracket --token FILE',
        ...tokenGetsYes,
      },
    ],
  },

  'a token of a shared unit from before the log recorded groups': {
    version: 7,
    stage: shareUnit,
    remedies: [
      { says: /[Aa]sk about one device with/, after: 'taactl check ./a.txt', reaches: YES },
      {
        says: /is or was registered for/,
        after: 'taactl cert get --token FILE --out NAME',
        typed: giving('--out NAME'),
        reaches: YES,
      },
    ],
  },

  'a subscriber’s token of a unit that it has removed': {
    async stage(desk) {
      const { log } = desk;
      log.registerUnit();
      log.audits(2);
      log.units([createUnit('Next TSA').certificate]);
      log.audits(2);
      stamp(desk);
      settle(log);
      await desk.connect('subscriber');
    },
    remedies: [
      {
        says: /[Ii]f the token is a file of its own/,
        after: 'taactl check ./a.txt',
        reaches: /^signer +No: no registered time-stamping unit of this device/m,
      },
      {
        says: /[Oo]nly the TAA sees all TSAs/,
        after: 'taactl check ./a.txt',
        isForStaff: true,
        typed: giving('./a.txt'),
        reaches: /\bNo\b(?! evidence)/,
      },
    ],
  },

  'a token of a TSA that is audited by token': {
    async stage(desk) {
      const { log, values } = desk;
      const tsa = new TokenAuditedDevice(log.keyed);
      const audit = (): void => {
        log.wait(MINUTE / 2n - (log.cluster.now % NS_PER_S));
        tsa.audit();
        log.wait(5n * NS_PER_S);
      };
      Object.assign(log, { unit: tsa.unit });
      values['DEVICE'] = tsa.device;
      audit();
      stamp(desk);
      await desk.connect();
      await desk.type('taactl cert get --token FILE --out ./first');
      settle(log, audit);
      await desk.connect();
    },
    remedies: [
      {
        says: /Fetch the bracket again after the next audit/,
        after: 'taactl cert verify ./first.bracket --token FILE',
        shownBy: VERIFY_TOKEN,
        reaches: /^Yes, by spot checks/,
      },
    ],
  },

  'a token from before the key of its device was stolen': {
    async stage(desk) {
      const { log } = desk;
      log.registerUnit();
      log.audits(2);
      stamp(desk);
      log.wait(MINUTE);
      thefts.deviceKey(log, taiNs(log.cluster.now));
      log.wait(3n * DAY);
      await desk.connect();
      await desk.type('taactl cert get --token FILE --out ./final');
      desk.copy('final.bracket', 'bare.bracket');
    },
    remedies: [
      {
        says: /Fetch the doubts file: /,
        after: 'taactl cert verify ./bare.bracket --token FILE',
        ...withDoubtsFile('./bare.bracket'),
        reaches: /^(Yes|Provisional)\b[^]*^doubts +None/m,
      },
    ],
  },

  'evidence from both sides of a recovery': {
    async stage(desk) {
      const { log } = desk;
      log.registerUnit();
      log.audits(2);
      stamp(desk);
      settle(log);
      await writeReceipt(desk, 5, 'before');
      log.recover(MINUTE);
      log.audits(2);
      await desk.connect();
      await writeReceipt(desk, 6, 'after');
    },
    remedies: [
      {
        says: /fetch all of it anew under one checkpoint/,
        after: 'taactl cert verify ./before.receipt ./after.receipt --token FILE',
        shownBy: VERIFY_TOKEN,
        reaches: /^(Yes|Provisional)\b/,
      },
      {
        says: /or for a moment taactl/,
        after: 'taactl cert verify ./before.receipt ./after.receipt --at TIME',
        shownBy: momentGetsYes.shownBy,
        reaches: /^(Yes|Provisional)\b/,
      },
    ],
  },

  'a token whose algorithm is not judged': {
    needsOpenssl: true,
    async stage(desk) {
      audited(desk.log);
      desk.write('a.tsr', sequence(sequence(integer(0)), makeToken(unitKey, { hash: 'sha1' })));
      desk.write('unit.pem', encodePem('CERTIFICATE', unitCertificate(unitKey)));
      Object.assign(desk.values, {
        RESPONSE: './a.tsr',
        TOKEN: './a.tst',
        UNIT: './unit.pem',
        CONTENT: './content',
      });
      await desk.connect();
    },
    remedies: [
      {
        says: /The token may be genuine/,
        after: 'taactl cert get DEVICE --token FILE',
        typed: ([verify = '', takeOut = '']) => [takeOut, verify],
        reaches: /Verification successful/,
      },
    ],
  },
};

const withoutRow = [
  // An order of the TAA's staff, which needs a running cluster. test/slow/cluster/members/head-restore.test.ts types it.
  /has entered its earlier doubts \(taactl doubt enter\)/,
  // It needs a CA's server. test/medium/verifier/documents/validity/fetching.test.ts gives the flag.
  /with --fetch-crls, taactl check fetches it/,
  // These two are about an audit certificate and a TLS certificate, and are no part of an answer.
  /^openssl cms -verify -binary/,
  /issue it with taactl ca issue/,
];

for (const [title, { version, needsOpenssl, stage, remedies }] of Object.entries(stories))
  (needsOpenssl ? opensslTest : test)(`the remedies for ${title} lead to their goals`, async (t) => {
    const desk = new RemedyDesk(t, version);
    await stage(desk);
    for (const [i, remedy] of remedies.entries()) {
      const { says, after, typed = (commands) => commands.slice(0, 1), shownBy, reaches } = remedy;
      desk.values['NAME'] = `./remedy-${i}`;
      const told = typeof after === 'string' ? await desk.type(after) : after.shown;
      t.regex(told, says);
      const [sentences = ''] = told.slice(told.search(says)).split('\n');
      if (remedy.isForStaff) await desk.connect('auditor');
      const lines = [...typed(commandsIn(sentences)), ...(shownBy === undefined ? [] : [shownBy])];
      let result = '';
      for (const line of lines) result = await desk.type(line);
      t.regex(result, reaches, lines.join('; '));
    }
  });

const FOLDERS_OF_ANSWERS = [
  'src/evidence',
  'src/verifier',
  'src/operations/auditor/evidence',
  'cmd/taactl/commands/cert',
  'cmd/taactl/commands/check',
];

/** Writes out the commands that details/commands.ts fits to the question, and the auditor's word for a bracket. */
const withInsertions = (source: string): string =>
  source
    .replaceAll(/\$\{(command|fetch\w+Command\(\w+\))\}/g, 'taactl cert get DEVICE')
    .replaceAll('${bracket.en}', 'bracket');

/** The texts of each source file that name a command, except for those of the help. */
async function textsWithCommands(): Promise<readonly (readonly string[])[]> {
  const help = JSON.stringify(await describeProgram());
  const isRemedy = (text: string): boolean =>
    /\b(taactl|openssl) [a-z]/.test(text) && !help.includes(JSON.stringify(text).slice(1, -1));
  return FOLDERS_OF_ANSWERS.flatMap((folder) =>
    readdirSync(join(findPackageRoot(), folder), { recursive: true, withFileTypes: true }),
  )
    .filter(({ name }) => name.endsWith('.ts') && name !== 'commands.ts')
    .map(({ parentPath, name }) => withInsertions(readFileSync(join(parentPath, name), 'utf8')))
    .filter((source) => /taactl|openssl/.test(source))
    .map((source) => textsOfSource(source).filter(isRemedy));
}

const isJapanese = (text: string): boolean => /[ぁ-ん]/.test(text);

test('every command that an answer can print has a row, and its Japanese sentence prints the same command', async (t) => {
  const files = await textsWithCommands();
  const rows = [
    ...Object.values(stories).flatMap(({ remedies }) => remedies.map(({ says }) => says)),
    ...withoutRow,
  ];
  const english = files.flat().filter((text) => !isJapanese(text));
  t.deepEqual(
    english.filter((text) => !rows.some((says) => says.test(text))),
    [],
  );
  t.deepEqual(
    rows.filter((says) => !english.some((text) => says.test(text))),
    [],
  );
  for (const texts of files)
    for (const [i, text] of texts.entries())
      if (isJapanese(text)) t.deepEqual(commandsIn(text), commandsIn(texts[i - 1] ?? ''), text);
});
