// `npm run pack-release [-- DIR]` packs the whole release as taa-VERSION.tgz: programs, libraries, documents and the tested dependencies.
// Unlike `npm pack`, it always includes the build and declares no install script, for which npm would ask approval. With --deb or --image,
// the same release is packed together with a Node runtime. With --agent, taa-agent is packed instead, in the same three forms.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from './build.js';
import { destinationOf, readCommandLine, wrongUse } from './command-line.js';
import { packFolder } from './pack-folder.js';
import { writeAgent } from './pack/agent.js';
import { debTools, packDeb } from './pack/deb.js';
import { imageTools, packImage } from './pack/image.js';
import { findNode, layOutProgram, programTools } from './pack/program.js';
import { copyRelease, releaseComponents } from './pack/release.js';
import { CannotPack, requireTools } from './pack/tools.js';
import { CannotCompile } from './rocksdb-binary.js';

const usage = `usage: npm run pack-release [-- [--agent] [--deb] [--image] [--node FOLDER] [--prebuilt-rocksdb] [DIR]]
Writes taa-VERSION.tgz to DIR, by default the current directory. On Debian or Ubuntu, for the processor of this machine, instead:
  --deb            a Debian package
  --image          a container image, as an archive for "podman load" or "docker load"
  --node FOLDER    the Node that both bring along: an unpacked archive from nodejs.org; by default the one that runs this
Both contain RocksDB, whose first compilation takes 10 to 30 minutes of one processor, and needs g++, make and python3.
  --prebuilt-rocksdb  takes the binary of the npm package instead, for a trial on x86-64
With --agent, each of the three is taa-agent, the program beside a TSA, and not the node.`;
const { values, positionals } = readCommandLine(usage, {
  agent: { type: 'boolean' },
  deb: { type: 'boolean' },
  image: { type: 'boolean' },
  node: { type: 'string' },
  'prebuilt-rocksdb': { type: 'boolean' },
});
const isWithNode = values.deb || values.image;
for (const name of ['node', 'prebuilt-rocksdb'])
  if (name in values && !isWithNode) wrongUse(usage, `--${name} belongs to --deb or --image`);
const destination = destinationOf(usage, positionals);

async function packTarball(work) {
  build();
  const manifest = values.agent
    ? await writeAgent(work)
    : { ...copyRelease(work), components: releaseComponents(work) };
  packFolder(work, destination, manifest);
}

async function packWithNode(work) {
  requireTools({ ...programTools, ...(values.deb && debTools), ...(values.image && imageTools) });
  const node = findNode(values.node);
  build();
  mkdirSync(destination, { recursive: true });
  // The service account must be able to read the packed files, whatever the packer's umask.
  process.umask(0o022);
  const program = await layOutProgram(join(work, 'root'), node, values.agent ? 'taa-agent' : 'taad', {
    prebuiltRocksdb: values['prebuilt-rocksdb'],
  });
  // The image is built first, because the Debian package adds its own files to the same folder.
  if (values.image) console.log(await packImage(program, join(work, 'image'), destination));
  if (values.deb) console.log(await packDeb(program, destination));
}

const work = mkdtempSync(join(tmpdir(), 'taa-release-'));
process.on('exit', () => rmSync(work, { recursive: true, force: true }));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));
try {
  await (isWithNode ? packWithNode : packTarball)(work);
} catch (error) {
  const isExpected = error instanceof CannotPack || error instanceof CannotCompile;
  if (!isExpected && error.syscall === undefined) throw error;
  console.error(error.message);
  process.exitCode = 1;
}
