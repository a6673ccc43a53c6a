/** `taactl` and the nodes are upgraded at different times, so `doctor` of either release must find the same at the nodes of both. */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import test from 'ava';
import { LAB_POLICY } from '#lab/laboratory.js';
import { observe } from '#operations/operator/doctor/observe.js';
import { commandLine, connection } from '../../../support/cluster/command-line.js';
import { linkedCluster } from '../../../support/cluster/linked-cluster.js';
import { RELEASE_0_11, releasedProgram } from '../../../support/cluster/builds/released-program.js';
import { TIMEOUT_MS, until } from '../../../support/cluster/until.js';
import { diagnosisOf, withMarkers } from '../../../support/diagnosis/markers.js';
import { directoryFor } from '../../../support/directory-for.js';

/** Figures change from one run to the next, and only this release says in its first line that no TSA may issue. */
const comparable = (code: number | null, out: string): string =>
  `exit ${code}\n${out
    .replace(/^No TSA that needs a lease may issue now\. /, '')
    .replaceAll(/[\d.]+/g, '0')
    .replaceAll(/\s+/g, ' ')}`;

for (const nodes of ['this release', '0.11.0'])
  test.serial(`doctor of this release and of 0.11.0 agree about nodes of ${nodes}`, async (t) => {
    t.timeout(900_000);
    const released = await releasedProgram(RELEASE_0_11);
    const { cluster, linksOf, close } = await linkedCluster({
      directory: directoryFor(t),
      policy: LAB_POLICY,
    });
    t.teardown(close);
    await Promise.all(
      cluster.names.map((name) =>
        cluster.startNode(name, nodes === '0.11.0' ? { program: released.taad } : {}),
      ),
    );
    const taactl = commandLine(cluster);
    const flags = [
      ...connection(cluster.files.administrator, cluster.ports),
      '--genesis',
      cluster.files.genesisFile,
    ];
    const releasedDoctor = (): Promise<string> =>
      new Promise((resolve) => {
        const program = join(released.directory, 'dist/cmd/taactl.js');
        const child = execFile(process.execPath, [program, 'doctor', ...flags], (_, out) =>
          resolve(comparable(child.exitCode, out)),
        );
      });
    const doctor = (): Promise<string> => taactl('doctor').then(({ code, out }) => comparable(code, out));

    /** Waits until the nodes report the scene, and until their answers stand still for both programs. */
    const compare = async (scene: RegExp): Promise<void> => {
      await until(`the nodes report ${scene}`, async () =>
        scene.test((await taactl('doctor', '-o', 'wide')).out),
      );
      let ours = '';
      let theirs = '';
      await until('two equal runs around that of 0.11.0', async () => {
        const before = await doctor();
        theirs = await releasedDoctor();
        ours = await doctor();
        return before === ours;
      });
      t.is(ours, theirs);
      if (nodes === '0.11.0') return;
      const situation = await observe(cluster.operator);
      t.deepEqual(diagnosisOf(withMarkers(situation)), diagnosisOf(situation), 'whatever the wording');
    };

    const tsa = cluster.connectTsa(await cluster.register('tsa'));
    t.teardown(() => tsa.close());
    await tsa.permitted(TIMEOUT_MS);
    await tsa.close();
    await compare(/0 of 1 may issue[^]*TSA_SHUT_DOWN/);

    const release = cluster.order({
      command: 'releaseClient',
      device: tsa.lastCertificate()?.device ?? '',
      reason: 'a test',
    });
    await t
      .throwsAsync(release, { code: 'COMMAND_REFUSED' })
      .then((error) => t.like(error, { refusal: 'NOT_STOPPED' }));

    for (const link of linksOf('fukuoka').filter((one) => linksOf('osaka').includes(one))) link.cut();
    await compare(/^(?=[^]*nothing is heard from osaka)(?=[^]*nothing is heard from fukuoka)/);

    await cluster.process('fukuoka').kill();
    await compare(/tokyo: the link from fukuoka/);
  });
