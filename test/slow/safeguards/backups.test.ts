/** Tests that the operator is warned of each ordinary failure of the local backup, the off-site backup and the safe (the copy of a node's keys). */

import { generateKeyPairSync } from 'node:crypto';
import { appendFileSync, readdirSync, renameSync, rmSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import anyTest, { type ExecutionContext } from 'ava';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { protectKey } from '#platform/pki/key-protection.js';
import { reportSafe } from '#operations/installer/safe/fill.js';
import { guardedSite, sentencesOf, type GuardedSite } from '../../support/node/runtime/guarded-site.js';
import { hasRestic, resticRepository, WITHOUT_RESTIC } from '../../support/node/runtime/restic.js';
import { needs } from '../../support/needs.js';
import '../../support/platform/pki/decryption-cache.js';
import { checkSafeguard } from '../../support/safeguards.js';
import { put, textAt } from '../../support/operations/installer/machine.js';

const test = hasRestic ? anyTest.serial : needs('restic', anyTest.serial.skip);

type Step = (site: GuardedSite, t: ExecutionContext) => unknown;

const night: Step = (site) => site.night();
const fill: Step = (site) => site.fill();
const threeDays: Step = (site) => site.passDays(3);

const changeRepositoryPassword: Step = ({ repository, stage }) =>
  repository.restic('key', 'passwd', '--new-password-file', put(stage.at('password'), 'the next password'));
const useNewPassword: Step = (site) => site.assign('RESTIC_PASSWORD=the next password');
const newStorageKey: Step = (site) => site.assign('AWS_SECRET_ACCESS_KEY=next');
const newKey =
  (name: string): Step =>
  ({ keyDirectory }) =>
    put(
      join(keyDirectory, `${name}.key`),
      protectKey(generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey, null),
    );

const noteOf = ({ stage }: GuardedSite): string => stage.at('nodes/tokyo/safe-filled.json');

/** Leaves the note with the fields that release 0.8.0 wrote. restic dates a key in whole seconds, so a second has to pass. */
const asOfRelease: Step = async (site) => {
  const { node, hasLogKey, checksums } = JSON.parse(textAt(noteOf(site))) as Record<string, unknown>;
  put(noteOf(site), JSON.stringify({ node, hasLogKey, checksums }));
  await new Promise((resolve) => setTimeout(resolve, 1_100));
};

interface Failure {
  readonly finding: RegExp;
  /** After these steps the site is sound. By default, the safe is filled and one night passes. */
  readonly before?: readonly Step[];
  readonly fail: readonly Step[];
  readonly repair: readonly Step[];
}

const failures: Readonly<Record<string, Failure>> = {
  'the volume of the backup is unmounted': {
    finding: /BACKUP_FAILED: the last backup failed: BACKUP_NOT_MOUNTED/,
    fail: [
      (site) => site.backupVolume.unmount(),
      night,
      ({ stage }, t) => t.deepEqual(readdirSync(stage.to), []),
    ],
    repair: [(site) => site.backupVolume.mount(), night],
  },
  'the timer is disabled': {
    finding: /BACKUP_OVERDUE: the last backup is 3 days old[^]*the last off-site backup is 3 days old/,
    fail: [threeDays],
    repair: [night],
  },
  'a node that is cut off backs up the same records every night': {
    finding: /BACKUP_OVERDUE: the last backup is 3 days old/,
    fail: [(site) => site.passDays(3, false), night],
    repair: [(site) => site.passDays(0), night],
  },
  'the off-site unit is no longer started': {
    finding: /BACKUP_OVERDUE: the last off-site backup is 3 days old/,
    fail: [threeDays, ({ stage }) => stage.backUp()],
    repair: [night],
  },
  'the off-site unit was never started': {
    finding: /OFFSITE_NEVER_RAN/,
    before: [fill, ({ stage }) => stage.backUp()],
    fail: [threeDays, ({ stage }) => stage.backUp()],
    repair: [night],
  },
  'the off-site repository is on the disk of the node': {
    finding: /off-site backup failed: OFFSITE_ON_OWN_DISK/,
    fail: [
      (site) => site.assign(`RESTIC_REPOSITORY=${site.stage.at('repository')}`),
      fill,
      night,
      ({ stage }, t) => t.is(readdirSync(stage.at('repository/snapshots')).length, 2, 'it is still written'),
    ],
    repair: [(site) => site.assign(`RESTIC_REPOSITORY=${site.storage.address}`), fill, night],
  },
  'the off-site repository is gone': {
    finding: /off-site backup failed: OFFSITE_FAILED/,
    fail: [({ stage }) => renameSync(stage.at('repository'), stage.at('away')), night],
    repair: [({ stage }) => renameSync(stage.at('away'), stage.at('repository')), night],
  },
  'the storage refuses the credentials': {
    finding: /off-site backup failed: OFFSITE_FAILED: .*401/,
    fail: [({ storage }) => (storage.fault.status = 401), night],
    repair: [({ storage }) => (storage.fault.status = null), night],
  },
  "restic's password was changed, but not in the access file": {
    finding: /off-site backup failed: .*wrong password/,
    fail: [changeRepositoryPassword, night],
    repair: [useNewPassword, fill, night],
  },
  "the safe has restic's earlier password": {
    finding: /SAFE_STALE: the safe lacks the present password/,
    fail: [changeRepositoryPassword, useNewPassword, night],
    repair: [fill],
  },
  'the safe has an earlier password file': {
    finding: /SAFE_STALE: the safe lacks the present password/,
    before: [
      ({ assign, stage, repository }) =>
        assign(
          `RESTIC_PASSWORD=\nRESTIC_PASSWORD_FILE=${put(stage.at('in-use'), repository.environment['RESTIC_PASSWORD'] ?? '')}`,
        ),
      fill,
      night,
    ],
    fail: [
      changeRepositoryPassword,
      ({ stage }) => renameSync(stage.at('password'), stage.at('in-use')),
      night,
    ],
    repair: [fill, night],
  },
  'a command supplies a password that is newer than the safe': {
    finding: /SAFE_STALE: the safe lacks the present password/,
    before: [
      ({ assign, stage, repository }) =>
        assign(
          `RESTIC_PASSWORD=\nRESTIC_PASSWORD_COMMAND=cat ${put(stage.at('in-use'), repository.environment['RESTIC_PASSWORD'] ?? '')}`,
        ),
      fill,
      night,
    ],
    fail: [
      changeRepositoryPassword,
      ({ stage }) => renameSync(stage.at('password'), stage.at('in-use')),
      night,
    ],
    repair: [fill, night],
  },
  'the safe has earlier credentials of the storage': {
    finding: /SAFE_STALE: the safe lacks the present password or credentials/,
    fail: [newStorageKey, night],
    repair: [fill, night],
  },
  'the safe names an earlier repository': {
    finding: /SAFE_STALE: the safe lacks the access to the present off-site repository/,
    fail: [
      async ({ assign, stage }) =>
        assign(`RESTIC_REPOSITORY=${(await resticRepository(stage.at('next'))).remote['RESTIC_REPOSITORY']}`),
      night,
    ],
    repair: [fill],
  },
  'the safe has an earlier issuing key': {
    finding: /SAFE_STALE: the safe lacks the present issuing\.key/,
    fail: [newKey('issuing')],
    repair: [fill],
  },
  'a backup has an earlier TLS key, at a site without a safe': {
    finding: /SAFE_STALE: the safe lacks the present tls\.key.*--keys-passphrase-file/,
    before: [backUpKeys],
    fail: [newKey('tls')],
    repair: [backUpKeys],
  },
  "restic's password was changed after release 0.8.0 filled the safe": {
    finding: /SAFE_STALE: the safe lacks the present password/,
    before: [fill, asOfRelease],
    fail: [changeRepositoryPassword, useNewPassword, night],
    repair: [fill],
  },
  'the storage has new credentials, and release 0.8.0 filled the safe': {
    finding: /SAFE_STALE: the safe lacks the present password or credentials/,
    before: [fill, asOfRelease, night],
    fail: [newStorageKey, night, night],
    repair: [fill],
  },
  'the issuing key was replaced after release 0.8.0 filled the safe': {
    finding: /SAFE_STALE: the safe lacks the present issuing\.key/,
    before: [fill, asOfRelease],
    fail: [newKey('issuing')],
    repair: [fill],
  },
};

function backUpKeys({ stage }: GuardedSite): Promise<unknown> {
  return stage.backUp({ keysPassphraseFile: put(stage.at('keys.pass'), 'n5Vq0sKx8LrT2eWz7YhB4mCd\n') });
}

async function perform(t: ExecutionContext, site: GuardedSite, steps: readonly Step[]): Promise<void> {
  for (const step of steps) await step(site, t);
}

for (const [what, { finding, before = [fill, night], fail, repair }] of Object.entries(failures))
  test(`a finding stands until the repair: ${what}${WITHOUT_RESTIC}`, async (t) => {
    t.timeout(600_000);
    await checkSafeguard(t, finding, async (node) => {
      const site = await guardedSite(t, node);
      await perform(t, site, before);
      return {
        computed: site.computed,
        fail: () => perform(t, site, fail),
        repair: () => perform(t, site, repair),
      };
    });
  });

/** @returns a function that performs steps, and returns what the node then shows. Notes are marked. */
async function watchedSite(t: ExecutionContext) {
  t.timeout(600_000);
  const board = new FindingBoard({ notify: () => undefined });
  const site = await guardedSite(t, { logger: board });
  return async (...steps: readonly Step[]): Promise<string> => {
    await perform(t, site, steps);
    const { warnings, notes } = await site.computed();
    return [
      ...sentencesOf(warnings),
      ...board.shown.map(({ message, isNote }) => (isNote ? `note ${message}` : message)),
      ...sentencesOf(notes).map((text) => `note ${text}`),
    ].join('\n');
  };
}

const tune: Step = (site) => site.assign('# Two months.\nKEEP_DAYS=58\nRESTIC_COMPRESSION=max\nHTTPS_PROXY=');

test(`ordinary changes send nobody to the safe${WITHOUT_RESTIC}`, async (t) => {
  const shownAfter = await watchedSite(t);
  t.is(await shownAfter(fill, night, tune, night), '');
  t.is(await shownAfter(newStorageKey, fill), '', 'the last run had the earlier access');
  t.is(await shownAfter((site) => site.assign("AWS_SECRET_ACCESS_KEY='next'"), night), '');
  const rewrite: Step = ({ keyDirectory }) => appendFileSync(join(keyDirectory, 'log.key'), '\n');
  t.regex(await shownAfter(rewrite), /^note SAFE_BEHIND: [^\n]*log\.key[^\n]*$/, 'the key is the same');
  const configure: Step = ({ stage }) => appendFileSync(stage.configFile, '# edited\n');
  t.regex(await shownAfter(fill, configure), /^note SAFE_BEHIND: [^\n]*taad\.yaml[^\n]*$/);
  t.is(await shownAfter(fill), '');
});

test(`a mistyped password fails the run, and leaves the safe current${WITHOUT_RESTIC}`, async (t) => {
  const shownAfter = await watchedSite(t);
  t.regex(await shownAfter(fill, night, useNewPassword, night), /^BACKUP_FAILED: [^\n]*$/);
});

test(`an off-site backup that is ended as the reference says raises nothing${WITHOUT_RESTIC}`, async (t) => {
  const shownAfter = await watchedSite(t);
  t.regex(await shownAfter(fill, newStorageKey, night), /^SAFE_STALE/);
  const end: Step = ({ machine, stage }) => {
    rmSync(machine.paths.offsite);
    const folder = join(stage.data, 'last-backups');
    for (const name of readdirSync(folder)) if (name.startsWith('offsite')) rmSync(join(folder, name));
  };
  t.is(await shownAfter(end, threeDays, ({ stage }) => stage.backUp()), '');
});

test(`a safe of release 0.8.0 may be stale only if the access file is newer${WITHOUT_RESTIC}`, async (t) => {
  const shownAfter = await watchedSite(t);
  t.is(await shownAfter(fill, asOfRelease, night), '');
  t.regex(await shownAfter(tune, night), /^note SAFE_UNCHECKED: the safe may be stale[^\n]*$/);
  t.is(await shownAfter(fill), '');
});

test(`a backup that shares its volume or its repository is a note${WITHOUT_RESTIC}`, async (t) => {
  const shownAfter = await watchedSite(t);
  const writeAs =
    (host: string): Step =>
    ({ repository, stage }) =>
      repository.restic('backup', '--tag', 'taa:taa.backup.test', '--host', host, stage.configFile);
  t.is(await shownAfter(writeAs('former'), night), '');
  t.regex(await shownAfter(writeAs('osaka'), night), /^note BACKUP_NOT_SEPARATE: osaka writes to[^\n]*$/);
  const giveUpVolume: Step = ({ backupVolume, stage }) => {
    backupVolume.unmount();
    rmSync(join(stage.data, 'last-backups/mounts'));
    return stage.backUp();
  };
  t.regex(await shownAfter(giveUpVolume), /^note BACKUP_NOT_SEPARATE: \S+ is on the volume of the node/);
});

test(`taad up knows at once what the safe lacks${WITHOUT_RESTIC}`, async (t) => {
  t.timeout(600_000);
  const site = await guardedSite(t, { logger: { notify: () => undefined } });
  const saidAfter = async (...steps: readonly Step[]): Promise<string> => {
    await perform(t, site, steps);
    site.machine.output = '';
    await reportSafe(site.machine, 'tokyo');
    return site.machine.output;
  };
  t.is(await saidAfter(fill, tune), 'the safe was filled earlier\n');
  t.regex(
    await saidAfter(useNewPassword, newKey('issuing')),
    /^warning: .*issuing\.key, and the present password/,
  );
  t.is(await saidAfter(fill, asOfRelease), 'the safe was filled earlier\n');
  t.regex(await saidAfter(() => utimesSync(noteOf(site), 0, 0)), /^warning: the safe may be stale/);
});
