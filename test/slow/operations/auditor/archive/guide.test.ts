/** Tests the commands of docs/guides/audit/archiving.md, as written, with a running cluster and an outside time-stamping service. */

import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { startTimeStampServer } from '#lab/rfc3161/server.js';
import { encodePem } from '#platform/pki/pem.js';
import { block } from '../../../../sites/support/guides.js';
import { inTerminal, linesNotShown } from '../../../../support/terminal.js';
import { commandLine, connection } from '../../../../support/cluster/command-line.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { needs } from '../../../../support/needs.js';
import { runnableBlocks } from '../../../../support/taactl/documents.js';
import { hasPython, withoutPython } from '../../../../support/evidence/second-verifier.js';

(hasPython ? test.serial : needs('python3', test.serial.skip))(
  `the guide exports a running cluster, verifies and renews the archive, and the register knows when it is due${withoutPython}`,
  async (t) => {
    t.timeout(240_000);
    const directory = directoryFor(t, 'taa-archive-guide-');
    const file = (name: string): string => join(directory, name);
    // Two nodes are the fewest that give a TSA a receipt.
    const cluster = await LabCluster.start({
      directory: file('cluster'),
      policy: LAB_POLICY,
      sites: ['tokyo', 'osaka'],
    });
    t.teardown(() => cluster.close());
    const service = await startTimeStampServer();
    t.teardown(() => service.close());
    const asAdmin = commandLine(cluster);
    const holder = cluster.files.enrol('client', 'tsa-1');
    await asAdmin('client', 'register', '--client-cert', holder.files.certificate, '--subscriber', 's-0001');
    const tsa = cluster.connectTsa(holder, { store: file('tsa') });
    const { sequence } = await tsa.permitted(60_000).finally(() => tsa.close());
    const opened = await asAdmin(
      'register',
      'open',
      'record-keeping',
      '--title',
      'Archive',
      '--note',
      'In the safe.',
      '-o',
      'json',
    );
    t.like(opened.json(), { entry: '1' });
    copyFileSync(cluster.files.genesisFile, file('genesis'));
    writeFileSync(file('tsa-roots.pem'), encodePem('CERTIFICATE', service.unit.root));

    // The service runs in this process, so the shell must not block it.
    const taactl = `taactl() { '${process.execPath}' '${findPackageRoot()}/dist/cmd/taactl.js' "$@"; }`;
    const script = [taactl, ...runnableBlocks('guides/audit/archiving.md')].join('\n');
    const { administrator } = cluster.files;
    const env = {
      ...process.env,
      HOME: directory,
      TAACTL_ENDPOINTS: connection(administrator, cluster.ports)[1],
      TAACTL_CA: administrator.files.authority,
      TAACTL_CERT: administrator.files.certificate,
      TAACTL_KEY: administrator.files.key,
      TSA_URL: service.url,
      AUDIT_NUMBER: String(sequence),
    };
    const stdout = await inTerminal('bash -euc "$GUIDE_SCRIPT"', {
      cwd: directory,
      env: { ...env, GUIDE_SCRIPT: script },
    });
    t.log(stdout);
    // This cluster is too young for a daily list of doubts.
    const sample = block('audit/archiving.md', 'WORST', 'text').replace(/^doubts file .*/m, '…');
    t.deepEqual(linesNotShown(sample, stdout), []);
    t.regex(stdout, /"verdict": "intact".*"certificates": [1-9]/);
    t.regex(stdout, /first time-stamp +exports/);

    const report = await asAdmin(
      'archive',
      'verify',
      file('archive'),
      '--tsa-roots',
      file('tsa-roots.pem'),
      '-o',
      'json',
    );
    const due = String(report.json()['nextRenewal']);
    t.like((await asAdmin('register', 'show', '1', '-o', 'json')).json(), {
      due,
      note: `In the safe.\nRenew the evidence records of archive by ${due}.`,
    });
    const wrongEntry = ['--tsa', service.url, '--tsa-roots', file('tsa-roots.pem'), '--entry', '99'];
    t.not((await asAdmin('archive', 'renew', file('archive'), ...wrongEntry)).code, 0);
  },
);
