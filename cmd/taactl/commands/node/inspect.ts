/** `taactl node inspect --dir DIR`: shows each part of a node's data directory, offline and read-only. */

import { hexOf } from '#base/bytes.js';
import type { Inspection } from '#node/store/index.js';
import { jsonOf } from '../../cli/answers.js';
import type { Json } from '../../../shared/output/output.js';
import { print, type GlobalFlags, type Session } from '../../cli/settings.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import { CliError, exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { requiredString } from '../../../shared/options.js';
import { command } from '../../cli/options.js';

/** Entries that one call shows at most. */
const MAX_ENTRIES = 10_000;

export const inspectCommand = command(
  'inspect',
  {
    summary: 'Print and check the files in the data directory of a stopped node',
    details: 'It reads the consensus log, the guard and witness files, and the ledger.',
    examples: ['taactl node inspect --dir /var/lib/taad --from 100 --to 120'],
    offline: [],
  },
  (sub) =>
    sub
      .option('dir', requiredString('the data directory'))
      .option('from', { type: 'number', describe: 'first entry to show' })
      .option('to', { type: 'number', describe: 'last entry to show' }),
  async (flags, session) => {
    const { inspectDirectory, StoreError } = await import('#node/store/index.js');
    try {
      const range = rangeOf(flags.from, flags.to);
      show(flags, session, flags.dir, await inspectDirectory(flags.dir, range));
    } catch (error) {
      if (error instanceof StoreError && /NOT_FOUND|INCOMPLETE|UNUSABLE/.test(error.code)) {
        throw usageError(`--dir: ${error.message}`, { cause: error });
      }
      if (error instanceof StoreError) throw new CliError(exitCodes.failed, error.code, error.message);
      throw error;
    }
  },
);

function rangeOf(from?: number, to?: number): { readonly from: number; readonly to: number } | null {
  if (from === undefined && to === undefined) return null;
  const first = from ?? 1;
  const range = { from: first, to: to ?? first + MAX_ENTRIES - 1 };
  if (!Number.isSafeInteger(range.from) || !Number.isSafeInteger(range.to) || range.from < 1) {
    throw usageError('--from and --to must be entry indexes, starting at 1');
  }
  if (range.to < range.from || range.to - range.from >= MAX_ENTRIES) {
    throw usageError(`--from and --to must span between 1 and ${MAX_ENTRIES} entries`);
  }
  return range;
}

function show(flags: GlobalFlags, session: Session, path: string, found: Inspection): void {
  const { identity, marker, log, findings } = found;
  const document = {
    verdict: findings.length === 0 ? 'intact' : 'damaged',
    findings: [...findings],
    usedByProcess: found.usedBy,
    directory:
      identity === null
        ? null
        : {
            path,
            cluster: identity.clusterId,
            node: identity.nodeId,
            incarnation: hexOf(identity.incarnation),
            engine: identity.engine,
          },
    hardState: pickFields(found.hardState, 'term', 'vote', 'commit'),
    trimmedTo: marker === null ? null : String(marker.index),
    log:
      log === null
        ? null
        : {
            firstIndex: String(log.firstIndex),
            lastIndex: String(log.lastIndex),
            terms: log.termRuns.map((run) => pickFields(run, 'firstIndex', 'term')),
          },
    guard: pickFields(found.guard, 'term', 'vote', 'lastIndex', 'ledgerIndex'),
    witness: pickFields(found.witness, 'size', 'root'),
    ledger: pickFields(found.ledger, 'appliedIndex', 'size', 'complete'),
    entries: found.entries.map(({ time, ...entry }) =>
      pickFields({ ...entry, timeTaiNs: time }, 'index', 'term', 'kind', 'timeTaiNs', 'bytes', 'sha256'),
    ),
  };
  print(session, flags, document, () => table(found, document.verdict));
  if (findings.length > 0) session.exitCode = exitCodes.verificationFailed;
}

/** Picks these fields, in this order. All numbers become decimal strings, and bytes become hex. */
function pickFields<T extends object>(value: T | null, ...keys: readonly (keyof T & string)[]): Json {
  if (value === null) return null;
  const shown = (field: unknown): Json =>
    typeof field === 'number' || typeof field === 'bigint' ? String(field) : jsonOf(field);
  return Object.fromEntries(keys.map((key) => [key, shown(value[key])]));
}

const inUseWarning = (process: number): string =>
  `process ${process} runs on it: only what was on disk was seen, and what it was writing may look damaged; stop it to be sure`;

function table(found: Inspection, verdict: string): string {
  const { identity, usedBy, hardState, marker, log, guard, witness, ledger, entries, findings } = found;
  const promised = (value: { readonly term: number; readonly vote: string | null } | null): string =>
    value === null ? 'cannot be read' : `term ${value.term}, vote ${value.vote ?? 'for nobody'}`;
  const fields = renderFields([
    ['verdict', verdict],
    ...(usedBy === null ? [] : [['in use', inUseWarning(usedBy)] as const]),
    ['node', identity === null ? '-' : `${identity.nodeId} of ${identity.clusterId} (${identity.engine})`],
    ['log', log === null ? 'damaged' : `entries ${log.firstIndex} to ${log.lastIndex}`],
    ['trimmed up to', marker === null ? 'cannot be read' : String(marker.index)],
    ['promised', `${promised(hardState)}${hardState === null ? '' : `, committed ${hardState.commit}`}`],
    ['guard', guard === null ? 'cannot be read' : `${promised(guard)}, last entry ${guard.lastIndex}`],
    ['witness', witness === null ? 'nothing cosigned' : `size ${witness.size}`],
    [
      'ledger',
      ledger === null
        ? 'damaged'
        : `${ledger.size} leaves, applied to entry ${ledger.appliedIndex}${ledger.complete ? '' : ', still being fetched'}`,
    ],
  ]);
  const rows = renderTable<(typeof entries)[number]>(
    [
      { title: 'entry', value: ({ index }) => String(index), right: true },
      { title: 'term', value: ({ term }) => String(term), right: true },
      { title: 'kind', value: ({ kind }) => kind },
      { title: 'cluster time', value: ({ time }) => String(time), right: true },
      { title: 'bytes', detail: true, value: ({ bytes }) => String(bytes), right: true },
      { title: 'sha256', value: ({ sha256 }) => hexOf(sha256).slice(0, 16) },
    ],
    entries,
  );
  return [fields, ...(entries.length === 0 ? [] : [rows]), ...findings.map((finding) => `${finding}\n`)].join(
    '\n',
  );
}
