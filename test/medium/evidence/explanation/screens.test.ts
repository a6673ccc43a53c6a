/** The details of one stamp for each cause of No, In doubt and Not shown. test/fixtures/screens/details keeps them in both languages, to be read. */

import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { parseCertificate } from '#base/x509.js';
import { DAY, DAY_S, MINUTE, NS_PER_S, taiNs } from '#base/time/types.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { ArchivedLog, genesisBeside } from '../../../support/archive/archived-log.js';
import { directoryFor } from '../../../support/directory-for.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { reportClockFault, thefts } from '../../../support/evidence/stories/answer-stories.js';
import { release, stop } from '../../../support/evidence/stories/token-stories.js';
import { taactl, taactlOnScreen, type Ran } from '../../../support/taactl/run.js';
import { keptScreen } from '../../../support/terminal.js';
import { onDate } from '../../../support/today.js';

const SECOND = NS_PER_S;
const WRONG = 2n * SECOND;

interface Scene {
  readonly answer: string;
  /** What the English details must say, whatever the kept screen has. */
  readonly says: RegExp;
  readonly records?: true;
  /** Begins after audits 1 and 2 have passed. */
  readonly tell: (log: LongLog, stamp: (claimed?: bigint) => Uint8Array) => void;
}

/** Stamps 20 s after the last event, and 20 s before the next. */
function stampApart(log: LongLog, stamp: () => Uint8Array): Uint8Array {
  log.wait(20n * SECOND);
  const token = stamp();
  log.wait(20n * SECOND);
  return token;
}

/** The stamp lies between passed audits, and the report comes afterwards. */
const reportedLater =
  (report: (log: LongLog, since: ReturnType<typeof taiNs>) => void): Scene['tell'] =>
  (log, stamp) => {
    const since = taiNs(log.cluster.now - 5n * MINUTE);
    stampApart(log, stamp);
    log.audits(1);
    report(log, since);
  };

const withWrongClock =
  (kind: 'plain' | 'confirmed'): Scene['tell'] =>
  (log, stamp) => {
    const from = log.cluster.now;
    log.recordTokens([stampApart(log, stamp)], kind);
    log.sendReport({
      report: 'tokenFault',
      at: log.cluster.now,
      from,
      until: log.cluster.now,
      offset: -WRONG,
    });
    log.audits(2);
  };

const scenes: Readonly<Record<string, Scene>> = {
  'no-failed-audit': {
    answer: 'no',
    says: /^earlier audit +Audit 2 passed.*\naudit before +Audit 3 FAILED.* \+1\.998 s and \+2\.002 s.*\naudit after +Audit 4 passed/m,
    tell: (log, stamp) => {
      log.audits(1, WRONG);
      stamp();
      log.audits(2);
    },
  },
  'no-long-run-of-failures': {
    answer: 'no',
    says: /^what decides +The doubt below does not decide[^]*Audit 3 FAILED[^]*the 18 audits 4 to 21 [^]*Audit 22 FAILED[^]*Audit 23 passed/m,
    tell: (log, stamp) => {
      log.audits(10, WRONG);
      stamp();
      log.audits(10, WRONG);
      log.audits(1);
    },
  },
  'no-stop': {
    answer: 'no',
    says: /^why it differs +.*"No" because of the permission to issue[^]*^clock +Yes/m,
    tell: (log, stamp) => {
      stop(log, 'contract under review');
      stampApart(log, stamp);
      release(log);
      log.audits(2);
    },
  },
  'no-released-but-not-audited': {
    answer: 'no',
    says: /^why it differs +.*permission to issue: a stop had been lifted/m,
    tell: (log, stamp) => {
      stop(log);
      release(log);
      stampApart(log, stamp);
      log.audits(2);
    },
  },
  'no-lease-ended': {
    answer: 'no',
    says: /^why it differs +.*permission to issue: the lease of audit 2 had ended/m,
    tell: (log, stamp) => {
      log.wait(10n * MINUTE);
      stampApart(log, stamp);
      log.audits(2);
    },
  },
  'no-key-not-registered': {
    answer: 'no',
    says: /^why it differs +.*"No".*No registered signing key[^]*^signer +No/m,
    tell: (log, stamp) => {
      log.units([createUnit('Next TSA', { notBefore: 0, notAfter: 40_000 * DAY_S }).certificate]);
      log.audits(1);
      stampApart(log, stamp);
      log.audits(2);
    },
  },
  'in-doubt-signing-key': {
    answer: 'inDoubt',
    says: /^moment +The token claims [^]*^doubt +Record \d+: a signing key of the TSA was reported stolen/m,
    tell: reportedLater((log, since) => {
      const { spki } = parseCertificate(log.unit.certificate);
      const uses = { units: [log.device], node: null, retired: null };
      log.order({ command: 'compromiseKey', spki, since, uses, reason: 'stolen' });
    }),
  },
  'in-doubt-device-key': {
    answer: 'inDoubt',
    says: /^doubt +Record \d+: the key of the device was reported stolen/m,
    tell: reportedLater(thefts.deviceKey),
  },
  'in-doubt-node-key': {
    answer: 'inDoubt',
    says: /^doubt +Record \d+: the issuing key of node n1[^]*by node n1/m,
    tell: reportedLater(thefts.nodeKey),
  },
  'in-doubt-node-clock': {
    answer: 'inDoubt',
    says: /^doubt +Record \d+: .*node n1.*clock was faulty/m,
    tell: reportedLater((log) => reportClockFault(log, 'n1')),
  },
  'in-doubt-wrong-clock': {
    answer: 'inDoubt',
    says: /^doubt +Record \d+: the TSA's clock was found to be wrong/m,
    records: true,
    tell: withWrongClock('plain'),
  },
  'in-doubt-lost-records': {
    answer: 'inDoubt',
    says: /^doubt +Record \d+: the cluster was recovered[^]*^audit +.* makes the numbers of the audits jump/m,
    tell: (log, stamp) => {
      stamp(log.cluster.now + MINUTE);
      log.recover(10n * MINUTE);
      log.audits(2);
    },
  },
  'not-shown-next-audit-failed': {
    answer: 'notShown',
    says: /^doubts +None: (?!.*clock)[^]*^audit after +Audit 3 FAILED.*\nlater audit +Audit 4 passed/m,
    records: true,
    tell: (log, stamp) => {
      log.recordTokens([stampApart(log, stamp)]);
      log.audits(1, WRONG);
      log.audits(2);
    },
  },
  'not-shown-stop-within-the-moment': {
    answer: 'notShown',
    says: /^issuing +Not shown: the TSA was stopped at/m,
    tell: (log, stamp) => {
      stamp();
      log.wait(SECOND / 2n);
      stop(log);
      log.wait(MINUTE);
      release(log);
      log.audits(2);
    },
  },
  'not-shown-not-on-record': {
    answer: 'notShown',
    says: /^why it differs +.*"Not shown" because of the token's record/m,
    records: true,
    tell: (log, stamp) => {
      stampApart(log, stamp);
      log.audits(2);
    },
  },
  'not-shown-before-first-audit': {
    answer: 'notShown',
    says: /^audit after +Audit 1 passed/m,
    tell: (log, stamp) => {
      stamp(log.cluster.now - 100n * SECOND);
    },
  },
  'yes-doubt-set-aside': {
    answer: 'yes',
    says: /^other doubt +Record \d+: .* does not count here, because .* confirmed/m,
    records: true,
    tell: withWrongClock('confirmed'),
  },
};

/** @returns a function that checks the stamp three days later */
async function checkerOf(t: ExecutionContext, { records, tell }: Scene) {
  const log = new LongLog();
  const folder = directoryFor(t);
  log.registerUnit(records);
  log.audits(2);
  tell(log, (claimed) => log.stamp(folder, 'contract', claimed));
  for (let day = 0; day < 3; day++) {
    log.wait(DAY);
    log.cluster.propose('n1', { kind: 'checkpoint' });
  }
  await log.doubtsFile();
  const archive = await new ArchivedLog(log).exported(t);
  const words = [
    'check',
    join(folder, 'contract.txt'),
    '--data-dir',
    archive,
    '--genesis',
    genesisBeside(archive),
  ];
  return (flags: readonly string[], run: (args: readonly string[]) => Promise<Ran> = taactl) =>
    onDate(log.cluster.now, () => run([...words, ...flags]));
}

/** The lines below the title of the details. Keys are new in each run, and so are the hashes. */
const detailsIn = (out: string): string =>
  `…\n${out
    .split('\n\n')
    .at(-1)
    ?.replaceAll(/[0-9a-f]{64}/g, 'x'.repeat(64))}`;

for (const [name, scene] of Object.entries(scenes))
  test(`the details of the scene ${name} explain its answer, as the kept screens show`, async (t) => {
    const check = await checkerOf(t, scene);
    t.like((await check(['-o', 'json'])).json(), { documents: [{ answer: scene.answer }] });
    const unwrapped = detailsIn((await check(['--details'])).out);
    t.regex(unwrapped, scene.says);
    t.regex(unwrapped, /^TSA +.*\bd-[0-9a-f]{16}/m);
    for (const language of ['en', 'ja']) {
      const flags = ['--details', '--language', language];
      const shown = detailsIn((await check(flags, (args) => taactlOnScreen(args, 100))).out);
      const typed = `taactl check contract.txt ${flags.join(' ')}`;
      t.is(shown, keptScreen(`details/${name}.${language}`, typed, shown));
    }
  });
