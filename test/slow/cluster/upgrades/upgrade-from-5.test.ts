/** Tests the upgrade of a cluster from the first release (state machine version 5), and then the administration of people in the upgraded cluster. */

import { rmSync } from 'node:fs';
import test from 'ava';
import { commandLine } from '../../../support/cluster/command-line.js';
import { until } from '../../../support/cluster/until.js';
import { testUpgradeFrom } from '../../../support/cluster/upgrade.js';

const upgraded = testUpgradeFrom(5);

/** A follower answers a suspended person until it has applied the order. The status fails only if no node answers. */
const refusedByEveryNode = (person: ReturnType<typeof commandLine>): Promise<void> =>
  until('the suspension on every node', async () =>
    (await person('status')).err.includes('CREDENTIAL_SUSPENDED'),
  );

test.serial(
  'people can be appointed, suspended, restored and given a new key, and forbidden orders are refused in one sentence',
  async (t) => {
    const { cluster, admin } = upgraded();
    const { enrol } = cluster.files;
    const officer = enrol('security-officer', 'sven');
    const asOfficer = commandLine(cluster, { holder: officer });
    t.is(
      (await asOfficer('person', 'suspend', 'administrator', '--reason', 'x')).code,
      5,
      'not appointed yet',
    );
    t.is((await admin('person', 'register', officer.files.certificate)).code, 0);

    const lastOne = await asOfficer('person', 'suspend', 'administrator', '--reason', 'left');
    t.is(lastOne.code, 1);
    t.regex(
      lastOne.err,
      /LAST_ADMINISTRATOR: administrator is the only administrator left .*appoint another one first/,
    );

    const second = enrol('admin', 'ada');
    t.is((await admin('person', 'register', second.files.certificate)).code, 0);
    const asAda = commandLine(cluster, { holder: second });
    t.is((await asOfficer('person', 'suspend', 'administrator', '--reason', 'left')).code, 0);
    await refusedByEveryNode(admin);
    const suspended = await admin('person', 'list');
    t.is(suspended.code, 5);
    t.regex(suspended.err, /CREDENTIAL_SUSPENDED/);
    t.regex(
      (await asOfficer('person', 'restore', 'administrator', '--reason', 'back')).err,
      /ROLE_NOT_ALLOWED/,
    );
    t.is((await asAda('person', 'restore', 'administrator', '--reason', 'back')).code, 0);

    // The officer's key is lost. A certificate for a new key, with the same name and role, replaces it; the old key is no longer
    // anybody's.
    rmSync(officer.files.certificate);
    const renewed = enrol('security-officer', 'sven');
    const rotated = await admin(
      'person',
      'rotate',
      renewed.files.certificate,
      '--reason',
      'the token is lost',
    );
    t.is(rotated.code, 0, rotated.err);
    const withNewKey = await commandLine(cluster, { holder: renewed })(
      'person',
      'suspend',
      'ada',
      '--reason',
      'left',
    );
    t.is(withNewKey.code, 0, withNewKey.err);
    await refusedByEveryNode(asAda);
    t.regex((await asAda('status')).err, /CREDENTIAL_SUSPENDED/);
    t.is((await admin('person', 'restore', 'ada', '--reason', 'is back')).code, 0);
    const again = await admin('person', 'rotate', renewed.files.certificate, '--reason', 'x');
    t.regex(again.err, /KEY_USED/);

    const people = (await admin('person', 'list', '-o', 'json')).json()['people'] as {
      name: string;
      role: string;
      suspended: boolean;
    }[];
    t.deepEqual(
      people.map(({ name, role, suspended: out }) => `${name} ${role} ${out}`),
      ['administrator admin false', 'sven security-officer false', 'ada admin false'],
    );
    t.regex((await admin('person', 'list')).out, /^NAME +ROLE +SUSPENDED +KEY/);
    t.is((await admin('person', 'register', cluster.files.enrol('client', 'c').files.certificate)).code, 2);
  },
);
