/** One step of ./bulk-paths.ts in a process of its own, with the modules of the build that is measured. It prints what the step used. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import type * as Tree from '#audit/ledger.js';
import type { LedgerSnapshot } from '#audit/storage.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import type * as History from '#node/runtime/backends/node-history.js';
import type * as Backup from '#node/runtime/backup/index.js';
import type * as Restore from '#node/runtime/backup/restore.js';
import { SINGLE_THREAD_FLAGS, SMALL_HEAP_FLAGS } from '#node/runtime/process/gc-flags.js';
import type * as Store from '#node/store/index.js';
import { importFrom } from '../../test/support/cluster/builds/other-builds.js';

export interface BulkStep {
  readonly step: keyof typeof steps;
  /** The checkout of the build. */
  readonly root: string;
  /** A backup of real audits. */
  readonly source: string;
  readonly dataDirectory: string;
  readonly configFile: string;
  /** Where the new backup goes. */
  readonly to: string;
}

export interface StepUsage {
  readonly records: number;
  readonly cpuUs: number;
  readonly peakMiB: number;
}

const { step, root, source, dataDirectory, configFile, to } = JSON.parse(process.argv[2] ?? '') as BulkStep;
const load = <Module>(path: string): Promise<Module> => importFrom(root, `src/${path}.js`);
const ignore = (): void => undefined;

const genesisBytes = readFileSync(join(source, 'genesis'));
const { genesis } = verifyGenesis(genesisBytes, nodeVerifier);
const store = await load<typeof Store>('node/store/index');
const { engine } = await store.chooseEngine({});
const place = { path: dataDirectory, clusterId: genesis.clusterId, nodeId: 'n1', engine };
const { openVerifiedBackup, restoreInto } = await load<typeof Restore>('node/runtime/backup/restore');
const { backup, state } = await openVerifiedBackup(source, genesisBytes, genesis);

/** Each prepares its work, and returns the part that is measured. */
const steps = {
  restore: () =>
    Promise.resolve(() => restoreInto({ ...place, awaitsRecovery: false }, backup, state, ignore)),

  backup: async () => {
    const { backUp } = await load<typeof Backup>('node/runtime/backup/index');
    const alone = { keysPassphraseFile: null, recordTimeoutMs: 0, askCurrentSize: () => Promise.resolve(1) };
    return () => backUp({ configFile, to, ...alone }, { say: ignore, warn: ignore, progress: ignore });
  },

  /** The index as a node builds it, with a node's flags for the garbage collector. */
  index: async () => {
    const { NodeHistory } = await load<typeof History>('node/runtime/backends/node-history');
    const { Ledger } = await load<typeof Tree>('audit/ledger');
    for (const flag of [...SINGLE_THREAD_FLAGS, ...SMALL_HEAP_FLAGS]) setFlagsFromString(flag);
    const directory = await store.openDataDirectory({ ...place, genesisBytes });
    const snapshot = await store.promisifyCall<LedgerSnapshot | null>((done) =>
      directory.ledger.loadSnapshot(done),
    );
    const ledger = Ledger.restore(snapshot, directory.ledger);
    return async () => {
      const history = new NodeHistory({
        directory: store.historyDirectoryOf(dataDirectory),
        ledger: () => ledger,
        store: directory.ledger,
        onGrowth: () => ignore,
        logger: {
          notify: ({ message }) => {
            throw new Error(message);
          },
        },
      });
      while (history.backlog > 0) await sleep(50);
      await history.close();
      await directory.close();
    };
  },
};

const work = await steps[step]();
const before = process.cpuUsage();
await work();
const { user, system } = process.cpuUsage(before);
const usage = {
  records: state.snapshot.size,
  cpuUs: user + system,
  peakMiB: process.resourceUsage().maxRSS / 1024,
};
console.log(JSON.stringify(usage satisfies StepUsage));
